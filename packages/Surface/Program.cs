using Surface;

// Usage: Surface FOLDER ASSEMBLY... Writes the assemblies to FOLDER with only the public API visible, and a listing of that
// API.
using var reduced = ReducedAssemblies.Read(args[1..]);
reduced.Write(args[0]);
