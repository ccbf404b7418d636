using FedActors.Bench.Cluster;
using FedActors.Bench.Harness;
using FedActors.Bench.Learning;
using FedActors.Bench.Precompilation;

// A benchmark starts this program as a child process to get a node that it can kill.
if (args is [LoadChild.Word, var kit, var seed, var milliseconds])
{
    return LoadChild.Run(kit, seed, milliseconds);
}

if (args is [BareAkka.Word])
{
    return BareAkka.Run();
}

if (args is [TorchTrainer.Word])
{
    return TorchTrainer.Run();
}

if (args is [StartupProfile.Word, var lists, var sources])
{
    return StartupProfile.Write(lists, sources);
}

return BenchArguments.Parse(args) is { } arguments ? BenchProgram.Run(arguments) : BenchProgram.UsageError;
