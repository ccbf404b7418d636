using FedActors.Cli.Local;
using FedActors.Cli.Processes;
using FedActors.Runs.Messages;

namespace FedActors.Cli.Tests;

/// <summary>Tests the orders of <c>fedactors local</c> if one side does not respond.</summary>
public sealed class ControlFolderTests : IDisposable
{
    private readonly WorkDirectory _directory = new();
    private readonly ControlFolder _folder;
    private readonly FileStream _lock;

    public ControlFolderTests()
    {
        _folder = new(new LocalFederation(_directory.Path)) { Waits = (TimeSpan.Zero, TimeSpan.Zero) };
        _lock = _folder.Open();
    }

    public void Dispose()
    {
        _lock.Dispose();
        _directory.Dispose();
    }

    [Fact]
    public void An_order_that_up_does_not_take_is_announced_and_then_withdrawn()
    {
        var said = new List<string>();

        var error = Assert.Throws<IOException>(() => _folder.Ask(Kill("ben"), new MessageSink((_, text) => said.Add(text))));

        Assert.Contains("may be suspended", Assert.Single(said), StringComparison.Ordinal);
        Assert.Contains("withdrawn", error.Message, StringComparison.Ordinal);
        Assert.Empty(ListOrders());
    }

    [Fact]
    public void An_order_that_was_taken_but_not_answered_is_not_called_withdrawn()
    {
        var taking = new MessageSink((_, _) => File.Delete(Assert.Single(ListOrders())));

        var error = Assert.Throws<IOException>(() => _folder.Ask(Kill("ben"), taking));

        Assert.Contains("has taken the order", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_order_of_an_ended_command_is_not_carried_out_but_that_of_a_waiting_one_is()
    {
        var ending = new MessageSink((_, _) => throw new OperationCanceledException());
        Assert.Throws<OperationCanceledException>(() => _folder.Ask(Kill("ben"), ending));
        File.SetLastWriteTimeUtc(Assert.Single(ListOrders()), DateTime.UnixEpoch);
        using var sender = new FileStream(_directory["control/own.sender"], FileMode.CreateNew, FileAccess.Write, FileShare.None);
        File.WriteAllText(_directory["control/own.order"], """{"Action":3,"Name":"anna"}""");
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        var obeyed = new List<NodeOrder>();

        _folder.Serve(order =>
        {
            obeyed.Add(order);
            stop.Cancel();
            return new NodeAnswer(IsDone: true, "");
        }, stop.Token);

        Assert.Equal([Kill("anna")], obeyed);
        Assert.Empty(ListOrders());
    }

    private static NodeOrder Kill(string name) => new(NodeAction.Kill, name, Speed: null);

    private string[] ListOrders() => Directory.GetFiles(_directory["control"], "*.order");
}
