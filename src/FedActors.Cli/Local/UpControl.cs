using System.ComponentModel;

namespace FedActors.Cli.Local;

/// <summary>
/// Carries out the orders of <c>fedactors local</c> on the children of this <c>up</c>. It has a thread of its own, because
/// <see cref="UpMonitor"/> can be waiting for the very node that an order restores.
/// </summary>
internal sealed class UpControl : IDisposable
{
    public const string OwnProcesses = "--process-per-node";

    private readonly LocalFederation _federation;
    private readonly LocalProcesses _processes;
    private readonly FileStream _lock;
    private readonly CancellationTokenSource _closing = new();
    private readonly Thread _thread;

    public UpControl(LocalFederation federation, LocalProcesses processes)
    {
        (_federation, _processes) = (federation, processes);
        var folder = new ControlFolder(federation);
        _lock = folder.Open();
        _thread = new Thread(() => folder.Serve(Answer, _closing.Token)) { IsBackground = true, Name = "control" };
        _thread.Start();
    }

    public void Dispose()
    {
        _closing.Cancel();
        _thread.Join();
        _closing.Dispose();
        _lock.Dispose();
    }

    private NodeAnswer Answer(NodeOrder order)
    {
        try
        {
            string done = Obey(order);
            Console.Out.WriteLine(Screen.Printable($"{TimeProvider.System.GetLocalNow():HH:mm:ss} fedactors local: {done}"));
            return new NodeAnswer(IsDone: true, done);
        }
        catch (Exception error) when (error is UsageException or HoconException or MalformedInputException or IOException
            or UnauthorizedAccessException or Win32Exception)
        {
            return new NodeAnswer(IsDone: false, error.Message);
        }
    }

    private string Obey(NodeOrder order)
    {
        string name = order.Name;
        RequireKnown(order);
        ChildProcess? process = _processes.Find(name);
        if (process?.Names.Count() > 1)
        {
            throw new UsageException($"{name} shares its process with the other nodes. Stop the federation, and resume it with: "
                + CommandText.Of("up", _federation.Root, OwnProcesses));
        }

        if (process is null || _processes.ListExited().Contains(name))
        {
            return order.Action is NodeAction.Add or NodeAction.Restore ? Start(name) : throw new UsageException(
                $"{name} is not running. To start it: {CommandText.Of("local", _federation.Root, "restore", name)}");
        }

        switch (order.Action)
        {
            case NodeAction.Slow:
                process.SetSpeed(order.Speed);
                return $"{name} is slowed to {order.Speed} examples a second, from its next task.";
            case NodeAction.Freeze:
                process.Freeze();
                return $"{name} is frozen.";
            case NodeAction.Kill:
                _processes.Kill(name);
                return $"{name} is killed.";
            case NodeAction.Restore when name != LocalFederation.SeedName:
                process.SetSpeed(null);
                process.Thaw();
                return $"{name} runs at its own speed.";
            default:
                return $"{name} is already running.";
        }
    }

    private void RequireKnown(NodeOrder order)
    {
        string[] names = [.. _federation.Sites, LocalFederation.SeedName];
        if (!names.Contains(order.Name))
        {
            string nearest = Names.Nearest(order.Name, names) is { } near ? $" Did you mean {near}?" : "";
            throw new UsageException(
                $"there is no node named {order.Name}; this federation has {string.Join(", ", names)}.{nearest}");
        }

        if (order is { Name: LocalFederation.SeedName, Action: NodeAction.Slow or NodeAction.Freeze })
        {
            throw new UsageException($"{order.Name} is the seed node, which can only be killed and restored.");
        }
    }

    private string Start(string name)
    {
        _federation.Validate();

        // A process that has exited by itself still holds its log.
        _processes.Kill(name);
        _processes.Start(name);
        return $"{name} is starting. Its log is {_federation.LogOf(name)}.";
    }
}
