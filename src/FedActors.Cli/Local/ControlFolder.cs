using System.Diagnostics;

namespace FedActors.Cli.Local;

internal enum NodeAction
{
    Add,
    Slow,
    Freeze,
    Kill,
    Restore,
}

/// <param name="Speed">Examples per second, for <see cref="NodeAction.Slow"/>.</param>
internal sealed record NodeOrder(NodeAction Action, string Name, double? Speed);

/// <param name="Text">What was done, or why not.</param>
internal sealed record NodeAnswer(bool IsDone, string Text);

[JsonSerializable(typeof(NodeOrder))]
[JsonSerializable(typeof(NodeAnswer))]
internal sealed partial class ControlJson : JsonSerializerContext;

/// <summary>
/// Carries orders from <c>fedactors local</c> to <c>up</c> as files, in a folder that only its owner can open. Unlike a socket,
/// a folder works with a path of any length and on every system. <c>up</c> locks a file in it for as long as it runs,
/// and <c>local</c> locks one for as long as it waits. An order whose sender no longer waits is not carried out.
/// </summary>
internal sealed class ControlFolder(LocalFederation federation)
{
    private const string OrderType = ".order", AnswerType = ".answer", SenderType = ".sender";

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    /// <summary>How long <see cref="Ask"/> waits before it says so, and how long after that.</summary>
    public (TimeSpan Quiet, TimeSpan Announced) Waits { get; init; } = (TimeSpan.FromSeconds(3), TimeSpan.FromSeconds(10));

    private string LockFile => Path.Combine(federation.Control, "lock");

    /// <summary>Creates the folder, without the orders that an earlier <c>up</c> has left. Dispose of the lock last.</summary>
    public FileStream Open()
    {
        SecretFile.CreatePrivateFolder(federation.Control);
        Array.ForEach([.. List(OrderType), .. List(AnswerType), .. List(SenderType), LockFile], File.Delete);
        return new FileStream(
            LockFile, FileMode.CreateNew, FileAccess.Write, FileShare.None, bufferSize: 0, FileOptions.DeleteOnClose);
    }

    /// <summary>Answers orders until <paramref name="stop"/> is cancelled.</summary>
    public void Serve(Func<NodeOrder, NodeAnswer> obey, CancellationToken stop)
    {
        while (!stop.WaitHandle.WaitOne(Interval))
        {
            try
            {
                foreach (string file in List(OrderType).OrderBy(File.GetLastWriteTimeUtc))
                {
                    Answer(file, obey);
                }
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException or JsonException)
            {
                Terminal.Errors.WarnOnce($"an order of fedactors local could not be answered: {error.Message}");
            }
        }
    }

    /// <exception cref="UsageException">No <c>up</c> runs in this folder, or it is another user's.</exception>
    public void RequireServed()
    {
        try
        {
            if (!IsLocked(LockFile))
            {
                throw RefuseIdle();
            }
        }
        catch (UnauthorizedAccessException)
        {
            throw new UsageException($"{federation.Control} belongs to the user who runs fedactors up. Only that user can "
                + "control its nodes.");
        }
    }

    /// <summary>Sends an order, and waits for the answer.</summary>
    /// <exception cref="IOException">The order cannot be written, or <c>up</c> does not respond.</exception>
    public NodeAnswer Ask(NodeOrder order, MessageSink messages)
    {
        string name = Path.Combine(federation.Control, $"{Guid.NewGuid():N}"), answer = name + AnswerType;
        using (new FileStream(name + SenderType, FileMode.CreateNew, FileAccess.Write, FileShare.None))
        {
            DurableFile.Write(name + OrderType, JsonSerializer.Serialize(order, ControlJson.Default.NodeOrder));
            if (!AwaitFile(answer, Waits.Quiet))
            {
                messages.Note($"waiting up to {Waits.Announced.TotalSeconds:0} s for fedactors up, which may be suspended");
                AwaitFile(answer, Waits.Announced);
            }
        }

        if (!File.Exists(answer))
        {
            throw Withdraw(name + OrderType);
        }

        string text = DurableFile.ReadAllText(answer);
        Array.ForEach([answer, name + SenderType], file => DurableFile.Discard(file));
        return JsonSerializer.Deserialize(text, ControlJson.Default.NodeAnswer)!;
    }

    /// <summary>The sender's lock must have been released, so that <c>up</c> can no longer accept the order.</summary>
    private static IOException Withdraw(string order)
    {
        if (!File.Exists(order))
        {
            return new("fedactors up has taken the order, but has not answered. It may be suspended, or its disk may be full. "
                + "Its output says whether it has carried out the order.");
        }

        DurableFile.Discard(order);
        return new("fedactors up does not respond, so the order is withdrawn. If up is suspended, continue it with fg or bg in "
            + "its terminal, and repeat this command.");
    }

    private static bool IsLocked(string file)
    {
        try
        {
            new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.Read).Dispose();
            return false;
        }
        catch (IOException error)
        {
            return error is not (FileNotFoundException or DirectoryNotFoundException);
        }
    }

    private static void Answer(string file, Func<NodeOrder, NodeAnswer> obey)
    {
        string text = DurableFile.ReadAllText(file), sender = Path.ChangeExtension(file, SenderType);
        File.Delete(file);
        NodeOrder order = JsonSerializer.Deserialize(text, ControlJson.Default.NodeOrder)
            ?? throw new JsonException($"{file} holds no order.");

        if (!IsLocked(sender))
        {
            File.Delete(sender);
            Terminal.Errors.Warn($"the order to {SettingType.Kebab(order.Action)} {order.Name} is not carried out, because its "
                + "fedactors local no longer waits.");
            return;
        }

        string answer = JsonSerializer.Serialize(obey(order), ControlJson.Default.NodeAnswer);
        DurableFile.Write(Path.ChangeExtension(file, AnswerType), answer);
    }

    /// <returns>False if the time is up.</returns>
    private bool AwaitFile(string file, TimeSpan limit)
    {
        for (var waited = Stopwatch.StartNew(); !File.Exists(file); Thread.Sleep(Interval))
        {
            RequireServed();
            if (waited.Elapsed > limit)
            {
                return false;
            }
        }

        return true;
    }

    private string[] List(string type) => Directory.GetFiles(federation.Control, $"*{type}");

    private UsageException RefuseIdle() => new($"the federation in {federation.Root} is not running under fedactors up. Stop "
        + "any of its processes that you have started yourself. Start it in another terminal: "
        + CommandText.Of("up", federation.Root));
}
