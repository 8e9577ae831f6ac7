/** Keeps secrets out of messages, which repeat what was typed and end up in logs and mail. */

const hidden = "***";

/** A shorter token is not hidden. It may occur within ordinary words, and masking it there would reveal it. */
const MIN_TOKEN_LENGTH = 8;

/** Returns a message without this token, and without keys in PEM, passwords of URLs and `token=` values. */
export function withoutSecrets(message: string, token = ""): string {
  const text = token.length < MIN_TOKEN_LENGTH ? message : message.replaceAll(token, hidden);
  return text
    .replace(/-----BEGIN[^]*/, hidden)
    .replace(/(?<=:\/\/)\S*@|(?<=\w:)[^\s/\\]*@/g, `${hidden}@`)
    .replace(/(?<=token=)[^\s'"]+/gi, hidden);
}

/** Returns an address or URL, valid or not, without its user, password and query. */
export function withoutCredentials(address: string): string {
  return address.replace(/^(\w+:\/\/)?[^]*@/, `$1${hidden}@`).replace(/([?#])[^]+/, `$1${hidden}`);
}
