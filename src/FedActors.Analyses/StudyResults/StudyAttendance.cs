namespace FedActors.Analyses.StudyResults;

/// <summary>Who has trained and scored the model of a study whose sites may change.</summary>
/// <param name="Cohort">The sites that answer the next query.</param>
/// <param name="Sums">The number of sums that have fitted the model.</param>
/// <param name="Sites">The sites that have been in any cohort.</param>
internal sealed record StudyAttendance(IReadOnlyList<Attendee> Cohort, int Sums, IReadOnlyList<SiteAttendance> Sites)
{
    /// <summary>How often a change has made the fit begin again.</summary>
    public int Restarts { get; init; }

    /// <summary>Returns null for a study with fixed sites.</summary>
    public static StudyAttendance? Start(Study study) => study.Core is null
        ? null
        : new StudyAttendance([], 0, []).Regroup([.. study.Sites.Select(site => new Attendee(site))]);

    /// <inheritdoc cref="Study.HasAbsences"/>
    public bool HasAbsences() => Cohort.Count < Sites.Count || Sites.Any(site => site.Sums < Sums);

    /// <summary>Returns the mean share of a step's work that a site has done, or null if it has not trained.</summary>
    public double? MeasureWork(string site) =>
        Sites.FirstOrDefault(each => each.Site == site) is { Sums: > 0 } own ? own.Work / own.Sums : null;

    /// <summary>Returns the sites whose rows are in the result.</summary>
    public string[] ListFitted() =>
        [.. Sites.Where(site => (site.Sums > 0 || Sums == 0) && !site.IsUnfitted).Select(site => site.Site)];

    /// <summary>Returns the sites that are in every sum of the fit.</summary>
    public string[] ListThroughout() => [.. Sites.Where(site => site.Sums == Sums).Select(site => site.Site)];

    /// <param name="fitted">The sites whose rows have fitted the model; null if those of every sum have.</param>
    public StudyAttendance Conclude(IReadOnlyList<string>? fitted) => this with
    {
        Sites = [.. Sites.Select(site => site with { IsUnfitted = site.Sums > 0 && fitted?.Contains(site.Site) == false })],
    };

    public CohortChange Compare(IReadOnlyList<Attendee> cohort)
    {
        string[] trained = [.. Sites.Where(site => site.Sums > 0).Select(site => site.Site)];
        string[] present = [.. cohort.Select(each => each.Site)];
        return new CohortChange(Cohort, cohort, [.. present.Except(trained)], [.. trained.Except(present)]);
    }

    /// <summary>Scores describe one cohort, so nobody has scored after a change.</summary>
    public StudyAttendance Regroup(IReadOnlyList<Attendee> cohort) => this with
    {
        Cohort = cohort,
        Sites =
        [
            .. Sites.UnionBy(cohort.Select(each => new SiteAttendance(each.Site)), site => site.Site)
                .Select(site => site with { Scored = false }),
        ],
    };

    public StudyAttendance Restart() =>
        this with { Sums = 0, Restarts = Restarts + 1, Sites = [.. Sites.Select(site => new SiteAttendance(site.Site))] };

    /// <summary>Notes that the cohort has answered a query.</summary>
    public StudyAttendance Count(Query query)
    {
        Dictionary<string, int> strides = Cohort.ToDictionary(each => each.Site, each => query.IsSampled ? each.Stride : 1);
        SiteAttendance Add(SiteAttendance site)
        {
            if (!strides.TryGetValue(site.Site, out int stride))
            {
                return site;
            }

            return query.IsScoring
                ? site with { Scored = true }
                : site with { Sums = site.Sums + 1, Work = site.Work + (1.0 / stride) };
        }

        return this with { Sums = query.IsScoring ? Sums : Sums + 1, Sites = [.. Sites.Select(Add)] };
    }
}

/// <param name="Sums">The number of the fit's sums that include the site.</param>
/// <param name="Work">The same, with each sum weighted by the share of the work that the site did.</param>
/// <param name="Scored">Whether the site was asked for the final scores.</param>
internal sealed record SiteAttendance(string Site, int Sums = 0, double Work = 0, bool Scored = false)
{
    /// <summary>Whether the site's sums only prepared the features, or fitted candidates that lost.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsUnfitted { get; init; }
}
