using Contracts;
using FedActors.Core;
using FedActors.Daemon.Nodes;

namespace FedActors.Federation.Tests.Hosts;

public sealed class StateDirectoryTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void Second_process_is_refused_until_the_first_has_ended()
    {
        using (Take("state"))
        {
            Assert.Contains("the node of this kit is already running", Assert.Throws<MalformedInputException>(() => Take("state")).Message, StringComparison.Ordinal);
            Take("other").Dispose();
        }

        Take("state").Dispose();
    }

    [Fact]
    public void Place_where_no_directory_can_be_made_is_named_with_the_setting()
    {
        File.WriteAllText(_directory["file"], "");

        string message = Assert.Throws<MalformedInputException>(() => Take("file")).Message;

        Assert.StartsWith(_directory["file"], message, StringComparison.Ordinal);
        Assert.Contains("specify another directory in node.state", message, StringComparison.Ordinal);
    }

    private StateDirectory Take(string name) => StateDirectory.Take(_directory[name], "node.state", TimeSpan.Zero);
}
