namespace FedActors.Runs.Tabular;

/// <summary>
/// Lets the sites of a folder review a run as their nodes would. Their ledgers begin empty and are kept outside the kits, which
/// a rehearsal never changes. Projects and code are assumed to be admitted, and a steward to approve.
/// </summary>
internal sealed class SiteKits : IDisposable
{
    /// <summary>What no rehearsal of a folder can show.</summary>
    public const string Limits =
        "this rehearsal assumes every approval, and shows neither the sites' earlier runs nor their limits on single rounds.";

    private const string MarkerName = ".rehearsal";

    private readonly string? _kept;
    private readonly MessageSink _messages;
    private readonly SiteLog _unused = new(Stream.Null);
    private readonly List<(SiteContext Site, SiteRun Part)> _reviewed = [];
    private readonly ConcurrentDictionary<string, bool> _warned = [];
    private string? _directory;

    /// <param name="kept">The directory that keeps the ledgers for later rehearsals; null to discard them.</param>
    public SiteKits(string? kept, MessageSink messages) => (_kept, _messages) = (kept, messages);

    /// <summary>Deletes ledgers that rehearsals have kept. Any other directory stays.</summary>
    public static void Discard(string directory)
    {
        if (File.Exists(Path.Combine(directory, MarkerName)))
        {
            Directory.Delete(directory, recursive: true);
        }
    }

    /// <summary>Returns the log of a site's node. Its warnings go to the user, each once.</summary>
    public ILogger OpenLog(string site) => new HostLog(entry =>
    {
        if (entry.Level >= LogLevel.Warning && $"{site}: {entry.Text}" is var text && _warned.TryAdd(text, true))
        {
            _messages.Warn(text);
        }
    });

    /// <summary>Returns the site's decision, with its data if it accepts. The part is valid until it is released.</summary>
    /// <exception cref="UsageException">The directory for kept ledgers holds something else.</exception>
    public SiteRun Review(string name, NodeOptions kit, RunDescription run)
    {
        ILogger log = OpenLog(name);
        NodeOptions node = kit with
        {
            SiteName = name, State = Directory.CreateDirectory(Path.Combine(_directory ??= CreateDirectory(), name)).FullName,
            Rules = kit.Rules with { RequiresProject = false },
            DataSets = [.. kit.DataSets.Select(set => set with { Rules = set.Rules with { RequiresProject = false } })],
        };
        var site = new SiteContext(node, "", _unused, new SiteLedgers(log), HasTrainer: false)
        {
            Time = new StoppedClock(), Published = new(kit.State),
        };
        run = run with { Signed = null, Method = run.Method with { Code = null } };
        SiteRun part = new RunReview(site, lane: "", log).Examine(run.Run, run);
        if (part.Decision().Decision == Acceptance.Waiting)
        {
            site.Approvals.Decide(part.Request!, Verdict.Approved, by: "rehearsal", reason: null);
            part.Dispose();
            part = new RunReview(site, lane: "", log).Examine(run.Run, run);
        }

        _reviewed.Add((site, part));
        return part;
    }

    /// <summary>Ends the reviewed runs, which frees their rows and their reserved budgets.</summary>
    public void Release()
    {
        foreach ((SiteContext site, SiteRun part) in _reviewed)
        {
            part.Dispose();
            site.Ledgers.Release(site.Options, lane: "");
        }

        _reviewed.Clear();
    }

    public void Dispose()
    {
        Release();
        _unused.Dispose();
        if (_kept is null && _directory is not null)
        {
            Discard(_directory);
        }
    }

    private string CreateDirectory()
    {
        DirectoryInfo directory =
            _kept is null ? Directory.CreateTempSubdirectory("fedactors-") : Directory.CreateDirectory(_kept);
        string marker = Path.Combine(directory.FullName, MarkerName);
        if (!File.Exists(marker) && directory.EnumerateFileSystemInfos().Any())
        {
            throw new UsageException($"{_kept} holds files that no rehearsal has written. Use a new or empty directory.");
        }

        File.WriteAllText(marker, "");
        return directory.FullName;
    }

    /// <summary>A rehearsal's result must not depend on the day.</summary>
    private sealed class StoppedClock : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => DateTimeOffset.UnixEpoch;
    }
}
