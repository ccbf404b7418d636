namespace FedActors.Daemon.Nodes;

/// <summary>
/// Stores a site's strategy state between rounds as <c>NAME.ROUND.safetensors</c> files, with the extension <c>.provisional</c>
/// until the round's update is counted. A damaged file is reported and treated as missing. Thread-safe.
/// </summary>
internal sealed class FileCentreMemory : ICentreMemory
{
    /// <summary>The number of retired runs whose state is kept, because a raised limit can reopen a finished run.</summary>
    public const int RetiredMax = 64;

    private const string Holds = ".safetensors", Provisional = ".provisional", Retired = ".retired", Folder = "memory";

    private readonly string _directory;
    private readonly Action<string> _report;
    private readonly Lock _lock = new();
    private string _place;

    /// <param name="directory">A dedicated directory, created on first write.</param>
    public FileCentreMemory(string directory, Action<string> report) => (_directory, _place, _report) = (directory, directory, report);

    /// <summary>Opens the strategy state in a data set's state directory.</summary>
    public static FileCentreMemory In(string state, Action<string> report) => new(Path.Combine(state, Folder), report);

    /// <summary>
    /// Moves the state that an earlier release kept in a concurrent run's directory to its data set's directory.
    /// </summary>
    public static void Adopt(string runDirectory, string nodeState)
    {
        string old = Path.Combine(runDirectory, Folder);
        foreach (FileInfo file in Directory.Exists(old) ? new DirectoryInfo(old).GetFiles("*", SearchOption.AllDirectories) : [])
        {
            string dataSet = Path.GetRelativePath(old, file.Directory!.Parent!.FullName);
            DirectoryInfo place = Directory.CreateDirectory(Path.Combine(nodeState, dataSet, Folder, file.Directory.Name));
            file.MoveTo(Path.Combine(place.FullName, file.Name), overwrite: true);
        }
    }

    /// <summary>
    /// Allows an ended run's state to be deleted, and deletes the oldest such state. <see cref="Enter"/> undoes it.
    /// </summary>
    public void Retire(string run)
    {
        if (!Directory.Exists(PlaceOf(run)))
        {
            return;
        }

        try
        {
            File.WriteAllText(PlaceOf(run) + Retired, run);
            foreach (string mark in Directory.GetFiles(_directory, $"*{Retired}").OrderBy(File.GetLastWriteTimeUtc)
                .SkipLast(RetiredMax))
            {
                File.Delete(mark);
                Directory.Delete(mark[..^Retired.Length], recursive: true);
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            _report($"the saved state of ended runs could not be removed: {error.Message}");
        }
    }

    /// <summary>
    /// Switches to the given run's subdirectory. Runs need separate directories because their round numbers overlap.
    /// </summary>
    public void Enter(string run)
    {
        lock (_lock)
        {
            _place = PlaceOf(run);
            if (File.Exists(_place + Retired))
            {
                DurableFile.Discard(_place + Retired);
            }
        }
    }

    public float[]? Find(string name, RoundNumber before)
    {
        lock (_lock)
        {
            foreach ((int round, string path) in Kept(name).Where(kept => kept.Round < before.Value && kept.Path.EndsWith(Holds, StringComparison.Ordinal)).OrderByDescending(kept => kept.Round))
            {
                try
                {
                    using FileStream file = File.OpenRead(path);
                    return SafetensorsReader.ReadModel(file, path).TakeValues();
                }
                catch (Exception error) when (error is MalformedInputException or IOException or UnauthorizedAccessException)
                {
                    _report($"ignoring this site's saved state for round {round}: {error.Message}");
                }
            }

            return null;
        }
    }

    public void Save(string name, RoundNumber round, float[] values, bool isProvisional)
    {
        lock (_lock)
        {
            DurableFile.CreateDirectory(_place);
            (int Round, string Path)[] there = [.. Kept(name)];
            int last = there.Where(kept => kept.Round < round.Value && kept.Path.EndsWith(Holds, StringComparison.Ordinal)).Select(kept => kept.Round).DefaultIfEmpty(-1).Max();
            string path = Path.Combine(_place, string.Create(CultureInfo.InvariantCulture, $"{name}.{round.Value}{(isProvisional ? Provisional : Holds)}"));
            DurableFile.Replace(path, file => SafetensorsWriter.Write(file, new ModelVector(ModelShape.Flat(values.Length), values)));

            // Keep only the new file and the last confirmed one. Older files, and later rounds of an earlier attempt, are never
            // read again.
            foreach ((int _, string old) in there.Where(kept => kept.Path != path && kept.Round != last))
            {
                DurableFile.Discard(old);
            }
        }
    }

    public void Settle(RoundNumber round)
    {
        lock (_lock)
        {
            string ending = string.Create(CultureInfo.InvariantCulture, $".{round.Value}{Provisional}");
            foreach (string path in Directory.Exists(_place) ? Directory.GetFiles(_place, $"*{ending}") : [])
            {
                // The rename is not flushed. If the machine fails before the rename reaches the disk, the site resumes from its
                // previous state.
                DurableFile.Move(path, path[..^Provisional.Length] + Holds);
            }
        }
    }

    private string PlaceOf(string run) => Path.Combine(_directory, $"{Sha256Digest.Of(Encoding.UTF8.GetBytes(run))}");

    private IEnumerable<(int Round, string Path)> Kept(string name)
    {
        foreach (string path in Directory.Exists(_place) ? Directory.GetFiles(_place, $"{name}.*") : [])
        {
            string[] parts = Path.GetFileName(path).Split('.');
            if (parts is [_, var number, "safetensors" or "provisional"] && int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out int round))
            {
                yield return (round, path);
            }
        }
    }
}
