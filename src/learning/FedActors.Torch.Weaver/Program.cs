using FedActors.Torch.Weaver;
using Mono.Cecil;

if (args is not [var from, var to])
{
    Console.Error.WriteLine("Usage: FedActors.Torch.Weaver FROM.dll TO.dll");
    return 2;
}

using ModuleDefinition module = ModuleDefinition.ReadModule(from);
GroupNormDefaults.Initialise(module);
LoaderCall.Insert(module);
LinearObserver.Insert(module);
DisposedTensors.ThrowTyped(module);
TensorObserver.Insert(module);
int changed = HandleOwners.KeepAlive(module);
Directory.CreateDirectory(Path.GetDirectoryName(Path.GetFullPath(to))!);
module.Write(to);
Console.WriteLine($"{changed} methods now keep their native handles' owners alive");

// Fail if only a few methods were rewritten. That indicates a TorchSharp version that calls native code differently and would
// be left unprotected.
return changed > 1000 ? 0 : 1;
