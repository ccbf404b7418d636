using FedActors.Analyses.Privacy;

namespace FedActors.Node.Admission;

/// <summary>A site's part in an accepted run with <c>person-privacy</c>.</summary>
internal sealed class PrivatePart(PrivateStudy study, PrivateTable table, PrivateLedger ledger, PaidRun run, SitePrivacy terms)
{
    public PrivateTable Table => table;

    /// <summary>The site's name, if it gives noisy figures of its own; otherwise null.</summary>
    public string? ComparedAs { get; init; }

    /// <summary>What the site sends instead of a description of its table.</summary>
    public SiteTable Statement => new("", []) { GivesSums = false, Privacy = terms with { Recipe = study.Recipe } };

    /// <inheritdoc cref="PrivateLedger.Reserve"/>
    /// <param name="colluders">What the run's noise is sized for; null if the seed node does not say.</param>
    /// <param name="statesGroups">Whether the result will state that it protects whole people.</param>
    public ReservationRefusal? Reserve(
        IReadOnlyList<string> sites, int? colluders, PrivateRecipe recipe = default, bool statesGroups = false)
    {
        Study asked = study.For(sites, run.IsMasked, colluders ?? terms.Colluders) with { Recipe = recipe };
        bool trustsTooMuch = asked.Privacy!.Colluders < study.For(sites, run.IsMasked, terms.Colluders).Privacy!.Colluders;
        if (trustsTooMuch || (statesGroups && run.Unit == ProtectedUnit.Row))
        {
            string setting = trustsTooMuch ? "node.policy.colluders" : "data.csv.group";
            return new($"the run's terms no longer fit the site's {setting}. Start the run under another name", []);
        }

        return ledger.Reserve(run with { Question = study.QuestionOf(asked) });
    }

    /// <summary>
    /// Returns the terms and the answerer for these sites. The noise is sized for their number, so the terms let no answer leave
    /// unless the holders of exactly these names share its masks.
    /// </summary>
    /// <param name="answered">See <see cref="PrivateAnswerer.Answered"/>.</param>
    public (QuerySite Terms, IQueryAnswerer Answerer) Join(
        IReadOnlyList<string> sites, ISecretRandomness secrets, Action<IReadOnlyList<NoisyLayout>, long[]>? answered = null)
    {
        Study agreed = study.For(sites, run.IsMasked, terms.Colluders);
        int place = sites.ToList().FindIndex(name => name == ComparedAs);
        agreed = agreed with { OwnPlace = place < 0 ? null : place };
        int? colluders = agreed.Privacy!.Colluders < sites.Count - 1 ? agreed.Privacy.Colluders : null;
        AnswerBook Pay(string question) => ledger.Pay(run with { Question = question, Colluders = colluders }, table.Counts);
        var answerer = new PrivateAnswerer(study, agreed, table, secrets, Pay) { Answered = answered };
        string? Admit(ClientId[] cohort) => answerer.Bind(cohort) ? null
            : $"{QueryWork.Refused}the sites that share masks are not those for which the noise was drawn. To pay for a new "
                + "answer, start the run with another random seed";
        return (new(run.IsMasked, default) { AdmitCohort = Admit, Peers = sites }, answerer);
    }
}
