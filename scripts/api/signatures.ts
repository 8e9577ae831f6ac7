// Declarations as a caller needs to read them: without the parts that only steer the compiler or serve the package itself.

import ts from "typescript-6";

/** The width of a code block on the site. A longer signature gets a line for each parameter. */
const MAX_COLUMNS = 92;

const SIMPLIFICATIONS: readonly (readonly [pattern: RegExp, replacement: string])[] = [
  [/ & \{ valueOf\?: unknown \}/g, ""],
  [/\(([^&]+)\) & CheckedWith<.*?>/g, "$1"], // rejects arguments that cannot cross to another thread
  [/SelectCase<".*?">/g, "SelectCase"], // the text is for the compiler's message
  [/Readonly<\s+(.*)\s+>/g, "Readonly<$1>"], // fits on one line without that text
  [/^at\?: SharedLocation$| \| SharedLocation/g, ""], // attaches to an existing shared object
  [/^(\w+): (.+?)(?: \| undefined)? = (?:\{\}|this\..*)$/g, "$1?: $2"],
  [/: \| \[/g, ": ["],
  [/: number = Number\.POSITIVE_INFINITY/g, " = Infinity"],
  [/\{ readonly (\w+\?: \w+) \| undefined \}/g, "{ $1 }"],
];

/** The declaration of `parallel` is one conditional type, which amounts to these two overloads. */
const PARALLEL = `parallel<A extends unknown[], R>(
  module: string,
  fn: (...args: A) => R,
): ParallelFunction<A, ParallelResult<R>>
parallel<A extends unknown[], Y, R, N>(
  module: string,
  fn: (...args: A) => AsyncGenerator<Y, R, N>,
): ParallelGeneratorFunction<A, Y, R, N>`;

export function isCallable(declaration: ts.Declaration): declaration is ts.SignatureDeclaration {
  return ts.isFunctionLike(declaration) && !ts.isAccessor(declaration);
}

export function signatureOf(
  name: string,
  declaration: ts.Declaration,
  checker: ts.TypeChecker,
): string {
  if (name === "parallel") return PARALLEL;
  if (isCallable(declaration)) return callOf(name, declaration);
  if (ts.isTypeAliasDeclaration(declaration)) return aliasOf(declaration);
  const { type, questionToken } = declaration as ts.PropertySignature;
  const text = type ? oneLine(type) : checker.typeToString(checker.getTypeAtLocation(declaration));
  if (questionToken === undefined) return `${name}: ${text}`;
  return `${name}?: ${text.replace(/^\| | \| undefined$/g, "").replace(/^\((\(.*)\)$/, "$1")}`;
}

/** The head of an interface that can be called, with its call signature. */
export function callableInterfaceOf(declaration: ts.Declaration): string | undefined {
  if (!ts.isInterfaceDeclaration(declaration)) return undefined;
  const call = declaration.members.find(ts.isCallSignatureDeclaration);
  const head = `interface ${declaration.name.text}${genericsOf(declaration)}`;
  return call && `${head} {\n  ${callOf("", call)};\n}`;
}

/** A conditional type is hard to read, so its definition is left out. Its comment says what it amounts to. */
function aliasOf(declaration: ts.TypeAliasDeclaration): string {
  if (isConditional(declaration.type))
    return `type ${declaration.name.text}${genericsOf(declaration)}`;
  return simplified(declaration.getText().replace(/^export |;$|^ *\/[/*].*\n/gm, ""));
}

function isConditional(node: ts.Node): boolean {
  return ts.isConditionalTypeNode(node) || node.getChildren().some(isConditional);
}

function callOf(name: string, declaration: ts.SignatureDeclaration): string {
  const head = `${name}${genericsOf(declaration)}(`;
  const parameters = declaration.parameters
    .map((each) => simplified(oneLine(each)))
    .filter((each) => each !== "");
  const tail = declaration.type ? `): ${oneLine(declaration.type)}` : ")";
  const line = head + parameters.join(", ") + tail;
  if (line.length <= MAX_COLUMNS) return line;
  return [head, ...parameters.map((each) => `  ${each},`), tail].join("\n");
}

function genericsOf(declaration: ts.DeclarationWithTypeParameterChildren): string {
  const { typeParameters } = declaration;
  return typeParameters ? `<${typeParameters.map(oneLine).join(", ")}>` : "";
}

function oneLine(node: ts.Node): string {
  return node.getText().replace(/\s*\n\s*/g, " ");
}

function simplified(code: string): string {
  return SIMPLIFICATIONS.reduce((text, rule) => text.replace(...rule), code);
}
