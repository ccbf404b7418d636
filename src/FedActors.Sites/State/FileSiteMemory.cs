namespace FedActors.Sites.State;

/// <summary>
/// What a node remembers of runs, in the file <c>memory.json</c>. A file that cannot be read is not passed over: a node that forgot what it has seen could be
/// led back.
/// </summary>
internal static class FileSiteMemory
{
    private const string FileName = "memory.json";

    /// <param name="policy">Its <c>total-epsilon-max</c> bounds what all runs spend together.</param>
    public static SiteMemory Open(string directory, Func<DateOnly> today, Action<string> report, SitePolicy? policy = null)
    {
        Directory.CreateDirectory(directory);
        string path = Path.Combine(directory, FileName);
        return new SiteMemory(today, Load(path), state => Save(path, state, report))
        {
            Affords = policy?.TotalEpsilonMax is { } most ? spent => spent.Epsilon(policy.TotalDelta) <= most : null,
        };
    }

    private static SiteState? Load(string path)
    {
        if (!File.Exists(path))
        {
            return null;
        }

        try
        {
            return (JsonSerializer.Deserialize(File.ReadAllBytes(path), StateJson.Default.KeptMemory) ?? throw new FormatException("it is empty")).State();
        }
        catch (Exception error) when (error is JsonException or FormatException)
        {
            throw new MalformedInputException(path, $"what this node remembers of runs cannot be read: {error.Message.TrimEnd('.')}. Restore it, or delete it to let the node begin anew.");
        }
    }

    private static bool Save(string path, SiteState state, Action<string> report)
    {
        try
        {
            DurableFile.Replace(path, file => JsonSerializer.Serialize(file, KeptMemory.Of(state), StateJson.Default.KeptMemory));
            return true;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            report($"What this node remembers of runs is not written to {path}: {error.Message}");
            return false;
        }
    }
}
