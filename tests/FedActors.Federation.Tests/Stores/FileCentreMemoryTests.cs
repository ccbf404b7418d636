using Contracts;
using FedActors.Core.Identity;
using FedActors.Daemon.Nodes;

namespace FedActors.Federation.Tests.Stores;

public sealed class FileCentreMemoryTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void What_was_kept_of_one_run_is_not_found_in_another_and_outlives_it()
    {
        RoundNumber first = new(1), second = new(2);
        FileCentreMemory memory = Open("one");
        memory.Save("control", first, [1, 2], isProvisional: true);
        memory.Settle(first);
        memory.Enter("another");
        Assert.Null(memory.Find("control", second));
        memory.Save("control", first, [3], isProvisional: false);
        Assert.Equal([1, 2], Open("one").Find("control", second)!);
    }

    private FileCentreMemory Open(string run)
    {
        var memory = new FileCentreMemory(_directory.Path, Assert.Fail);
        memory.Enter(run);
        return memory;
    }
}
