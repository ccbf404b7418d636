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
/// a folder works with a path of any length and on every system. <c>up</c> locks a file in it for as long as it runs.
/// </summary>
internal sealed class ControlFolder(LocalFederation federation)
{
    private const string OrderType = ".order", AnswerType = ".answer";

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    private string LockFile => Path.Combine(federation.Control, "lock");

    /// <summary>Creates the folder, without the orders that an earlier <c>up</c> has left. Dispose of the lock last.</summary>
    public FileStream Open()
    {
        SecretFile.CreatePrivateFolder(federation.Control);
        Array.ForEach([.. List(OrderType), .. List(AnswerType), LockFile], File.Delete);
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
            new FileStream(LockFile, FileMode.Open, FileAccess.Read, FileShare.Read).Dispose();
        }
        catch (UnauthorizedAccessException)
        {
            throw new UsageException($"{federation.Control} belongs to the user who runs fedactors up. Only that user can "
                + "control its nodes.");
        }
        catch (IOException error) when (error is FileNotFoundException or DirectoryNotFoundException)
        {
            throw RefuseIdle();
        }
        catch (IOException)
        {
            // The file is locked.
            return;
        }

        throw RefuseIdle();
    }

    /// <summary>Sends an order, and waits for the answer.</summary>
    public NodeAnswer Ask(NodeOrder order)
    {
        string name = Path.Combine(federation.Control, $"{Guid.NewGuid():N}"), answer = name + AnswerType;
        DurableFile.Write(name + OrderType, JsonSerializer.Serialize(order, ControlJson.Default.NodeOrder));
        while (!File.Exists(answer))
        {
            RequireServed();
            Thread.Sleep(Interval);
        }

        string text = DurableFile.ReadAllText(answer);
        DurableFile.Discard(answer);
        return JsonSerializer.Deserialize(text, ControlJson.Default.NodeAnswer)!;
    }

    private static void Answer(string file, Func<NodeOrder, NodeAnswer> obey)
    {
        string text = DurableFile.ReadAllText(file);
        File.Delete(file);
        NodeOrder order = JsonSerializer.Deserialize(text, ControlJson.Default.NodeOrder)
            ?? throw new JsonException($"{file} holds no order.");
        string answer = JsonSerializer.Serialize(obey(order), ControlJson.Default.NodeAnswer);
        DurableFile.Write(Path.ChangeExtension(file, AnswerType), answer);
    }

    private string[] List(string type) => Directory.GetFiles(federation.Control, $"*{type}");

    private UsageException RefuseIdle() => new($"the federation in {federation.Root} is not running under fedactors up. Stop "
        + "any of its processes that you have started yourself. Start it in another terminal: "
        + CommandText.Of("up", federation.Root));
}
