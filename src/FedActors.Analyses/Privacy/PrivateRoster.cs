using FedActors.Analyses.PrivateMethods;

namespace FedActors.Analyses.Privacy;

/// <summary>A site's part in one sum of a private study whose sites may change.</summary>
/// <param name="Weight">
/// The factor on each person's contribution, from 0 to 1. The noise stays the same, so the cost falls with its square.
/// </param>
/// <param name="IsNew">Whether the site adds its census to that of the newcomers.</param>
internal sealed record PrivateSeat(string Site, int Stride, double Weight, bool IsNew)
{
    [JsonIgnore]
    public bool IsValid => Weight is >= 0 and <= 1 && Stride is >= 1 and <= Attendee.StrideMax;
}

/// <summary>The most that a site can have spent.</summary>
/// <param name="Steps">In steps of full weight.</param>
/// <param name="Reviewed">The number of the review's queries that it cannot answer again.</param>
internal sealed record SiteSpending(string Site, double Steps = 0, int Reviewed = 0);

/// <summary>
/// The seed node's record of a private study's changing sites. It keeps the queries within what each site can still pay, which
/// the sites also enforce themselves. A change never alters what the pending query asks of a site, so it costs nothing.
/// </summary>
/// <param name="Listed">The study's sites when the pending query was chosen.</param>
/// <param name="Counted">The sites whose census has been in a sum.</param>
/// <param name="Asked">The sites that have left the cohort, but may have answered the pending query.</param>
internal sealed record PrivateRoster(
    StudyAttendance Attendance, StudyGuarantee Privacy, string[] Listed, SiteSpending[] Counted, string[] Asked)
{
    // Weights are multiples of its inverse, so their squares add up exactly, and they rarely change.
    private const double WeightLevels = 64;

    /// <summary>
    /// Whether a free query has followed the last step. The run waits there for a shift, before anybody pays for a review.
    /// </summary>
    public bool HasCalledRoll { get; init; }

    /// <summary>The answers of all sites, including newcomers; null for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<Confirmation>? Confirmations { get; init; }

    /// <summary>Returns null for a study with fixed sites.</summary>
    public static PrivateRoster? Start(Study study) =>
        StudyAttendance.Start(study) is { } attendance ? new(attendance, study.Privacy!, [.. study.Sites], [], []) : null;

    /// <summary>Returns the study with its newcomers.</summary>
    public Study Extend(Study first) => first with
    {
        Sites = ListSites(), Privacy = Privacy with { Colluders = Attendance.Sites.Count - 1 },
        Confirmations = Confirmations ?? first.Confirmations,
    };

    public PrivateRoster Regroup(IReadOnlyList<Attendee> cohort, Study first)
    {
        Study widened = cohort.Select(each => each.Site).Except(ListSites())
            .Aggregate(Extend(first), (study, site) => first.Widen?.Invoke(study, site) ?? study);
        return this with
        {
            Attendance = Attendance.Regroup(cohort), Privacy = widened.Privacy!, Confirmations = widened.Confirmations,
            Asked = [.. ListAsked().Except(cohort.Select(each => each.Site))],
        };
    }

    public bool CallsRoll(FitPlace place) => place.IsFitted && !HasCalledRoll;

    public PrivateSeat[] ListSeats(FitPlace place) => [.. Attendance.Cohort.Select(each =>
    {
        if (!place.HasBegun)
        {
            return new PrivateSeat(each.Site, each.Stride, Weight: 1, IsNew: false);
        }

        SiteSpending? spent = Array.Find(Counted, site => site.Site == each.Site);
        return new PrivateSeat(each.Site, each.Stride, spent is null ? 0 : ChooseWeight(spent, place), IsNew: spent is null);
    })];

    /// <summary>Returns the weight of each site that has been counted, or is counted by the fit's first query.</summary>
    public double[] ListWeights(FitPlace place)
    {
        var weights = ListSeats(place).ToDictionary(seat => seat.Site, seat => seat.Weight);
        return place.HasBegun ? [.. Counted.Select(site => weights.GetValueOrDefault(site.Site))] : [.. weights.Values];
    }

    /// <summary>Notes that the pending query has its sum, which has moved the fit from one place to another.</summary>
    public PrivateRoster Count(Query query, FitPlace before, FitPlace after)
    {
        string[] asked = CallsRoll(before) ? [] : ListAsked();
        PrivateSeat[] seats = ListSeats(before);
        IEnumerable<SiteSpending> present = after.HasBegun ? seats.Select(seat => new SiteSpending(seat.Site)) : [];
        Attendee[] answering = [.. Attendance.Cohort.Where((_, i) => seats[i].Weight > 0)];
        return this with
        {
            Attendance = Attendance.Regroup(answering).Count(query) with { Cohort = Attendance.Cohort },
            Counted =
            [
                .. Counted.Select(site => asked.Contains(site.Site) ? Charge(site, before) : site)
                    .UnionBy(present, site => site.Site),
            ],
            Listed = ListSites(), Asked = [], HasCalledRoll = before.IsFitted && after.IsFitted,
        };
    }

    /// <summary>If steps were added for a newcomer, the other sites spread the rest of their budget over them.</summary>
    private static double ChooseWeight(SiteSpending spent, FitPlace place)
    {
        if (place.IsFitted)
        {
            return spent.Reviewed <= place.Reviewed ? 1 : 0;
        }

        double affordable = Math.Clamp((place.Steps - spent.Steps) / (place.Steps - place.Step), 0, 1);
        return Math.Floor(WeightLevels * Math.Sqrt(affordable)) / WeightLevels;
    }

    private static SiteSpending Charge(SiteSpending spent, FitPlace place) => place.IsFitted
        ? spent with { Reviewed = Math.Max(spent.Reviewed, place.Reviewed + 1) }
        : spent with { Steps = spent.Steps + Math.Pow(ChooseWeight(spent, place), 2) };

    private string[] ListSites() => [.. Attendance.Sites.Select(site => site.Site)];

    private string[] ListAsked() => [.. Asked.Union(Attendance.Cohort.Select(each => each.Site))];
}
