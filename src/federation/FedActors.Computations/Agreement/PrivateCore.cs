using FedActors.Analyses.Privacy;

namespace FedActors.Computations.Agreement;

/// <summary>Decides whether the sites of a private model's run may change, and on what terms a newcomer joins.</summary>
internal static class PrivateCore
{
    /// <summary>A site's own noise protects its people, so it needs to consent only if it has made masks a condition.</summary>
    public static SiteConsent ReadConsent(SiteConsent exact, bool reliesOnMasks) =>
        exact with { IsGiven = exact.IsGiven || (!reliesOnMasks && exact.SitesMin == 1) };

    /// <summary>Whether a site's policy or its approvals by hand make masks a condition of a masked run.</summary>
    public static bool ReliesOnMasks(DataSetRules rules) =>
        rules is { Policy.EncryptionRequired: true } or { Approval: ApprovalMode.Manual };

    /// <summary>Returns the study with its core, or with a note on why it keeps fixed sites.</summary>
    public static Study Choose(PrivateStudy run, Study study, IReadOnlyList<(string Site, SiteTable Table)> sites)
    {
        Study KeepSites(string reason) => study with { Notes = [$"The run needs every site in every sum, because {reason}."] };
        if (study.Privacy!.Colluders < study.Sites.Count - 1)
        {
            return KeepSites($"the sites share the noise ({PersonPrivacy.Name}.colluders)");
        }

        if (StudyCore.Choose(sites, study.IsMasked) is not { } core)
        {
            return KeepSites("a site's policy or approval requires that");
        }

        Study elastic = study with { Recipe = PrivateRecipe.Elastic, Core = core };
        int CountPaid(Study asked) => sites.Count(each => each.Table.Privacy?.Stored.ContainsKey(run.QuestionOf(asked)) == true);

        // Stored answers fit only the sums that led to them, so a further site would pay for a run that the others must refuse.
        bool isUsable = CountPaid(elastic) == sites.Count || CountPaid(elastic) + CountPaid(study) == 0;
        return isUsable ? elastic : KeepSites("some have stored answers to it. Another random seed pays for new ones");
    }

    /// <summary>A newcomer adds only its budget to the study. The declared names stay as they are.</summary>
    /// <exception cref="AgreementException">The site cannot join under the study's guarantee.</exception>
    public static StudyAddition Review(PrivateStudy run, Study study, string site, SiteTable table)
    {
        SitePrivacy terms = table.Privacy ?? throw new AgreementException("it has stated no budget.");
        if (study.Privacy!.HasGroups && !terms.HasGroups)
        {
            throw new AgreementException("the run protects whole people. Set the site's data.csv.group, and restart its node.");
        }

        string question = run.QuestionOf(study);
        return terms.CanPay(question)
            ? new StudyAddition(site, new Dictionary<string, string[]>(), []) { Budget = terms.FindBalance(question) }
            : throw new AgreementException($"{terms.Excess}.");
    }
}
