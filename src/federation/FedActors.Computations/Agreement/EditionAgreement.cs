using FedActors.Analyses.Fitters.Contests.Costs;
using FedActors.Analyses.Privacy;

namespace FedActors.Computations.Agreement;

/// <summary>
/// Decides a study's <see cref="Edition"/>: it uses each capability that its run wants and that all of its sites announce.
/// </summary>
internal sealed class EditionAgreement(StudyPlan plan, IReadOnlyList<(string Site, SiteTable Table)> sites)
{
    /// <summary>Whether a site's groups or repeated rows make the earlier split of studies wrong.</summary>
    public bool NeedsSharedHoldOut => sites.Any(each => each.Table.HoldOut?.IsNeeded ?? each.Table.RowsPerPerson > 1);

    private bool HasThreshold => sites.Any(each => each.Table is { CellMin: > 1 } or { AuthorsFit.Applies: true });

    /// <summary>Adds this release's capabilities to a site's description.</summary>
    public static SiteTable Announce(SiteTable description, StudyTable table) => description with
    {
        GrowsTrial = table.Options.Label is not null,
        StaggersTrees = table.Options.Label is not null,
        ForecastsFromOrigin = table.Times is not null,
        ChecksOutcomes = true,
        ChecksEvents = true,
        Capabilities = EditionJson.WriteNames(
            EditionJson.Listed.Where(each => each != Capability.Refit || table.Times is not null)),
    };

    /// <exception cref="AgreementException">A newcomer's node lacks a capability that the study uses.</exception>
    public static void RequireEdition(Study study, SiteTable newcomer)
    {
        // Every release that can join late has the unmarked edition.
        Edition announced = ReadAnnounced(newcomer);
        Capability[] missing =
            [.. study.Edition.ListCapabilities().Where(each => !announced.Has(each) && !Edition.Unmarked.Has(each))];
        if (missing is [])
        {
            return;
        }

        bool forecasts =
            missing.Any(each => each is Capability.OriginForecasts or Capability.LocalCalendar or Capability.BoundedCorrections);
        string work = forecasts ? "make this forecast" : "answer this run's queries";
        throw new AgreementException($"its node is of an earlier release, which cannot {work}. Upgrade it.");
    }

    /// <summary>A private study uses the first recipe if a node knows no other, or if a site has already paid for it.</summary>
    public static Study AgreeOnRecipe(PrivateStudy run, Study study, (string Site, SitePrivacy Terms)[] all)
    {
        Study first = study.WithRecipe(PrivateRecipe.First);
        string[] earlier = [.. all.Where(each => each.Terms.Recipe < study.Edition.Recipe).Select(each => each.Site)];
        bool IsPaid(Study asked) => all.Any(each => each.Terms.Stored.ContainsKey(run.QuestionOf(asked)));
        bool fallsBack = earlier is not [] || (IsPaid(first) && !IsPaid(study));
        return fallsBack ? first.AddFindings([new Finding.EarlierRecipe(earlier)]) : study;
    }

    /// <exception cref="AgreementException">A node would misread the model that the run scores.</exception>
    public Edition Agree()
    {
        string[] earlier = [.. Enum.GetValues<Capability>().Where(plan.NeedsForScoring).SelectMany(ListSitesWithout).Distinct()];
        if (earlier is not [])
        {
            throw new AgreementException(
                $"{SchemaMerge.Have(earlier)} a node of an earlier release, which cannot score this forecast. Upgrade it.");
        }

        return Enum.GetValues<Capability>().Where(IsWanted)
            .Aggregate(Edition.Unmarked, (edition, wanted) => edition.With(wanted, ListSitesWithout(wanted) is []));
    }

    public string[] ListSitesWithout(Capability capability) =>
        [.. sites.Where(each => !ReadAnnounced(each.Table).Has(capability)).Select(each => each.Site)];

    private static Edition ReadAnnounced(SiteTable table) => EditionJson.ReadNames(new(), table.Capabilities)
        .With(Capability.TreeTrial, table.GrowsTrial)
        .With(Capability.StaggeredTrees, table.StaggersTrees)
        .With(Capability.OriginForecasts, table.ForecastsFromOrigin)
        .With(Capability.ProtectedEdges, table.HoldOut is not null)
        .With(Capability.UnitCounts, table.HasDependentRows is not null)
        .With(Capability.OutcomeCheck, table.ChecksOutcomes)
        .With(Capability.EventCheck, table.ChecksEvents)
        .With(Capability.SharedHoldOut, table.HoldOut is not null);

    private bool IsWanted(Capability capability) => capability switch
    {
        Capability.TreeTrial => plan.ChoosesTrees,
        Capability.StaggeredTrees => plan is { TrainsModel: true, Privacy: null },
        Capability.CheapContest => plan is { IsContest: true, Forecasts: false },
        Capability.ShortTables =>
            IsWanted(Capability.CheapContest) && sites.All(each => CostPlan.CanBeShort(each.Table.Columns.Count)),
        Capability.Refit => plan.RefitsLatest(),
        Capability.OriginForecasts => plan.Forecasts,
        Capability.LocalCalendar or Capability.BoundedCorrections => plan.Forecasts || plan.NeedsForScoring(capability),

        // Only trees without any threshold have the bin edges of XGBoost.
        Capability.ProtectedEdges => plan.HoldsOut && (plan.SharesHoldOut || !plan.TrainsTrees || HasThreshold),
        Capability.UnitCounts => sites.Any(each => each.Table.HasDependentRows == true),
        Capability.OutcomeCheck => !plan.TrainsModel && sites.Count > 1,
        Capability.EventCheck => plan.Analyses.Any(analysis => analysis.Kind == "cox") && sites.Count > 1,
        Capability.SharedHoldOut => plan.HoldsOut && (plan.SharesHoldOut || NeedsSharedHoldOut),
        _ => true,
    };
}
