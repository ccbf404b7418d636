using FedActors.Analyses.Privacy;

namespace FedActors.Sites.Disclosures;

/// <summary>How a site answers a study's queries, on any host.</summary>
/// <param name="Terms">The sums that the site accepts. Null for an open site, which accepts any.</param>
internal sealed record StudyRelease(QuerySite? Terms, IQueryAnswerer Answerer)
{
    /// <summary>Prepares the answers to an exact study, under the site's guards.</summary>
    /// <param name="host">The name under which the site answers, its threads, and the receivers of its own results.</param>
    /// <param name="record">See <see cref="CohortGuard.Record"/>.</param>
    public static StudyRelease Join(SiteRun part, RunBrief brief, StudySite host, ILogger log, Func<string, bool> record)
    {
        DataSetRules rules = part.Rules;
        StudySite site = host with
        {
            CellMin = rules.CellMin, IsMasked = part.Description!.Protection.IsMasked,
            Permissions = StudyPolicy.PermissionsOf(rules), AllowsTrees = StudyPolicy.AllowsTrees(rules),
        };
        StudyAnswerer Answer(StudySite limits) =>
            new(part.Description.Study!, part.Options.Federation.Methods, part.Data!.Study!.Table, limits);
        if (part.Ledgers is not { } ledgers)
        {
            return new(Terms: null, Answer(site with { Explain = error => $"{error.GetType().Name}: {error.Message}" }));
        }

        if (brief.Core is not null && part.IdleConsent is not null)
        {
            // Sums with and without this site would reveal its few rows.
            part.Data!.Keep([]);
            log.Event(LogLevel.Information, "data", $"run {part.Run} uses none of this site's rows, because they are fewer than "
                + $"{rules.CellMin} (node.policy.cell-min)", ("run", part.Run));
        }

        var cohort = new CohortGuard(part, brief.Sites!, brief.Core, ledgers.Studies(part.Options), log)
        {
            Region = brief.Region, Record = record,
        };
        QuerySite terms = cohort.Approve();
        part.HasCore = terms.Core is not null;
        var guard = new StudyGuard(part, cohort, ledgers, log);
        StudyAnswerer answerer = Answer(site with
        {
            Admit = guard.Admit, Screen = guard.Screen, CountsOverAllSites = guard.CountsOverAllSites,
            Explain = error => QuietAnswerer.Withhold(error, log),
        });
        return new(terms, new QuietAnswerer(answerer, log));
    }

    /// <summary>Prepares the answers to a private study whose sites have been validated, and whose budget is reserved.</summary>
    /// <param name="answered">See <see cref="PrivateAnswerer.Answered"/>.</param>
    public static StudyRelease JoinPrivately(
        SiteRun part, RunBrief brief, ISecretRandomness noise, ILogger log,
        Action<IReadOnlyList<NoisyLayout>, long[]>? answered = null)
    {
        (QuerySite terms, IQueryAnswerer answerer) = part.Data!.Private!.Join(brief.Sites!, noise, answered, brief.Core);
        part.HasCore = terms.Core is not null;
        return part.IsOpen
            ? new(Terms: null, answerer)
            : new(terms with { ReviewCohort = part.ValidatePeers }, new QuietAnswerer(answerer, log));
    }
}
