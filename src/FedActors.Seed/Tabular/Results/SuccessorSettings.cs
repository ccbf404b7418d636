namespace FedActors.Seed.Tabular.Results;

/// <summary>Derives the settings of a successor from those of the last accepted run, for today's sites.</summary>
internal sealed class SuccessorSettings(FederationStore store, SiteRoster roster)
{
    // One site alone is no federation.
    private const int SitesMin = 2;

    private readonly List<string> _changes = [];

    /// <summary>What <see cref="Derive"/> has changed that an operator should know.</summary>
    public IReadOnlyList<string> Changes => _changes;

    /// <summary>Returns why the sites cannot compare the models of such a run, as a clause, or null.</summary>
    public static string? FindObstacle(FederationOptions run) => run switch
    {
        { PersonPrivacy: not null } or { Run.Privacy: not null } or { Run.Local.ExamplePrivacy: not null } =>
            "exact scores would break the run's differential privacy",
        { Model.IsOfProcess: true } or { DrawsUpdates: true } or { Data.Source: not DataSource.Declared } =>
            "only built-in models of the sites' own tables can be compared",
        { Data.RequestForSites.TestShare: 0 } => "the run holds out no test rows (data.test-share)",
        _ => null,
    };

    /// <summary>Omits what seed nodes have added to the stored settings, and the signature.</summary>
    public static string Write(FederationOptions run) => EffectiveConfiguration.Json(run with
    {
        SignedRequest = null, Export = new ExportOptions(), Run = run.Run with { StartedBy = null },
        Model = run.Model with { Whole = null }, Data = run.Data with { AgreedSchema = null },
    });

    public string Derive(FederationOptions accepted, string name, string first)
    {
        DataOptions data = accepted.Data with { Request = accepted.Data.Request with { Table = FixKinds(accepted) } };

        // A comparison scores the shared hold-out, so the successor must not learn from it.
        bool isCompared = FindObstacle(accepted) is null && StoredOutlines.ListUsedColumns(store, accepted.Name) is not null;
        return Write(FollowSites(accepted with
        {
            Name = name, Link = new RunLink(first, accepted.Name),
            Data = isCompared ? data with { Split = SplitKind.Shared } : data,
        }));
    }

    /// <summary>A line must not lose its masks because a site has left.</summary>
    private static void RequireMasks(FederationOptions run, int sitesBefore, int sites)
    {
        if (sites < SecAggSetting.CohortMin && sites < sitesBefore && run.IsMaskedWith(sitesBefore))
        {
            throw new MalformedInputException(
                $"run {run.Name}", $"it was masked, but masks need {SecAggSetting.CohortMin} sites, and {sites} are left. "
                    + "Add a site, or begin a new line with `fedactors start --set aggregation.encryption=none`.");
        }
    }

    /// <summary>States the agreed kinds of the features. Columns that the run has not used may still change.</summary>
    private ColumnTable? FixKinds(FederationOptions run)
    {
        ColumnTable stated = run.Data.Request.Table ?? ColumnTable.None;
        string[] used = StoredOutlines.ListUsedColumns(store, run.Name) ?? [];
        ColumnTable table = stated.With(
            from agreed in StoredTables.LoadAgreed(store, run.Name)?.Entries ?? []
            where agreed is { Kind: not null, Role: ColumnUse.Feature } && DataRequest.Names(used, agreed.Name)
            select stated.FindOrCreate(agreed.Name) with { Kind = agreed.Kind, Unit = agreed.Unit });
        return table.Entries is [] ? null : table;
    }

    private FederationOptions FollowSites(FederationOptions options)
    {
        RunOptions run = options.Run;
        if (run.Sites.Where(roster.Revoked.Contains).ToArray() is [_, ..] revoked)
        {
            RequireMasks(options, run.Sites.Count, run.Sites.Count - revoked.Length);
            _changes.Add($"The run leaves out the revoked sites in run.sites: {string.Join(", ", revoked)}.");
            return options with { Run = run with { Sites = [.. run.Sites.Except(revoked)] } };
        }

        // Only a run that expects its sites takes whichever the federation has. Any other number is its owner's condition.
        if (run is not { MembersExpected: not null, Sites: [] })
        {
            return options;
        }

        IReadOnlyList<string>? listed = options.Project is { } project ? StoredProjects.Find(store, project)?.Sites : null;
        int sites = Math.Max(SitesMin, listed?.Except(roster.Revoked).Count() ?? roster.Valid.Count());
        RequireMasks(options, run.MembersExpected.Value, sites);
        if (Math.Max(run.UploadsMin, run.MembersMin) > sites)
        {
            _changes.Add($"The run's quorum is lowered to the {sites} sites that are left.");
        }

        // Like a first run, training in rounds begins with the sites that are online, if they form a quorum.
        int online = (listed ?? [.. roster.Valid]).Intersect(roster.Connected).Count();
        int quorum = Math.Max(Math.Min(Math.Max(run.UploadsMin, run.MembersMin), sites), Steering.MaskedMin(run));
        bool mayBegin = options is TrainingOptions && online >= Math.Max(quorum, SitesMin);
        bool asksAll = options is TrainingOptions && run.CohortSize >= Math.Min(options.Data.Centres, sites);
        return options with
        {
            Data = options.Data with { Centres = sites },
            Run = run with
            {
                MembersExpected = mayBegin ? online : sites,
                MembersMin = Math.Min(run.MembersMin, sites),
                UploadsMin = Math.Min(run.UploadsMin, sites), ShiftMin = run.ShiftMin > sites ? sites : run.ShiftMin,
                CohortSize = asksAll ? sites : run.CohortSize,
            },
        };
    }
}
