"""The parts of driver.py. A package keeps their names apart from those of the program's own modules."""
