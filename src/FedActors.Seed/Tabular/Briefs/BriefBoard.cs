namespace FedActors.Seed.Tabular.Briefs;

/// <summary>The current brief at one address, with the description of its run. Thread-safe.</summary>
/// <param name="gate">Shared with <see cref="SiteReports"/>, because a report counts only for the brief that it answers.</param>
internal sealed class BriefBoard(Lock gate, TimeProvider time)
{
    public const string OtherProject = "the current run belongs to a project that does not include this site";

    private RunBrief? _brief;
    private bool _isBriefExpected;

    // Versions start at a random value, so that a node does not mistake a new leader's step for one that it has answered.
    private int _version = Random.Shared.Next(1 << 30);
    private (RunDescription Description, Sha256Digest Digest)? _described;

    /// <summary>Raised with each new brief.</summary>
    public ChangeSignal News { get; } = new();

    public SiteDecisions Decisions { get; private set; } = new(time);

    /// <summary>The run's table of columns with the kinds that the agreement has settled; null if there are none.</summary>
    public ColumnTable? Settled { get; private set; }

    /// <summary>Null if there is no brief.</summary>
    public RunStage? Stage => gate.Read(() => _brief?.Stage);

    /// <summary>The description that is sent to nodes; null before the first run.</summary>
    public RunDescription? Description => gate.Read(() => _described?.Description);

    public Sha256Digest? DescriptionDigest => gate.Read(() => _described?.Digest);

    /// <inheritdoc cref="IAnnouncer.Begin"/>
    /// <param name="settled">The <see cref="Settled"/> table of a run that resumes.</param>
    public void Begin(SiteDecisions decisions, ColumnTable? settled = null) => gate.Read(() =>
        (Decisions, Settled, _described, _brief, _isBriefExpected) = (decisions, settled, null, null, true));

    /// <inheritdoc cref="IAnnouncer.Expect"/>
    public void Expect() => gate.Read(() => _isBriefExpected = true);

    /// <param name="brief">Null if this seed node is not the leader.</param>
    public void Post(RunBrief? brief)
    {
        lock (gate)
        {
            RunDescription? description = brief is not null && Description?.Covers(brief.Run) == true ? Description : null;
            description = Settled is null ? description : description?.ReadBy(Settled);
            _brief = brief is null ? null : brief with { Version = ++_version, Description = description };
            _isBriefExpected = false;
        }

        News.Raise();
    }

    /// <summary>Posts the current brief again, because there is news for a site.</summary>
    public void Repeat()
    {
        lock (gate)
        {
            if (_brief is not null)
            {
                Post(_brief);
            }
        }
    }

    /// <summary>Announces settled kinds. A node then reads its table again, and describes it.</summary>
    public void ReadBy(ColumnTable settled)
    {
        lock (gate)
        {
            Settled = settled;
            Repeat();
        }
    }

    /// <summary>Sets the run description that is sent to the sites for their decision.</summary>
    public void Describe(RunDescription description)
    {
        Sha256Digest digest = description.Digest();
        lock (gate)
        {
            if (digest == _described?.Digest)
            {
                return;
            }

            _described = (description, digest);
            Decisions.Clear();
            if (_brief is { } brief && description.Covers(brief.Run))
            {
                Post(brief);
            }
        }
    }

    /// <summary>Returns the brief for one site. A site outside the run's project learns only whether the run has ended.</summary>
    public RunBrief? Find(string site) => gate.Read(() => _brief is null || !Decisions.IsOutsider(site) ? _brief
        : new("", RunStage.Ended) { Version = _brief.Version, Detail = OtherProject, IsIdle = _brief.Stage != RunStage.Ended });

    /// <summary>Whether a node that knows this version of the brief should be answered at once.</summary>
    public bool HasNews(int after) => gate.Read(() => _brief is null ? !_isBriefExpected : _brief.Version != after);
}
