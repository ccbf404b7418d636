using FedActors.Analyses.Privacy;

namespace FedActors.Sites.Admission;

/// <summary>A site's part in an accepted run with <c>person-privacy</c>.</summary>
/// <param name="ledger">Null for an <see cref="OpenSite"/>, which pays nothing and keeps its answers in memory.</param>
internal sealed class PrivatePart(PrivateStudy study, PrivateTable table, PrivateLedger? ledger, PaidRun run, SitePrivacy terms)
{
    public PrivateTable Table => table;

    public string? Site { get; init; }

    /// <summary>The site's name, if it gives noisy figures of its own; otherwise null.</summary>
    public string? ComparedAs { get; init; }

    /// <inheritdoc cref="SiteTable.Consent"/>
    public SiteConsent? Consent { get; init; }

    /// <summary>What the site sends instead of a description of its table.</summary>
    public SiteTable Statement => new("", [])
    {
        GivesSums = false, Privacy = terms, Consent = Consent,
        Confirmations = table.Confirmations, MissingWords = table.MissingWords,
    };

    /// <summary>Returns why the site refuses the announced sites, as a clause, or null.</summary>
    public string? ValidateSites(RunBrief brief, RunDescription description) => brief switch
    {
        { Region: null, Core: { } core } => ValidateCore(core),
        { Region: null } when description.Admits(brief.Sites!) => null,
        _ => "a private run needs the sites of its description, without regions",
    };

    /// <summary>Returns why the site refuses a run whose sites may change around this core, as a clause, or null.</summary>
    public string? ValidateCore(IReadOnlyList<string> core) =>
        Consent is null ? "the site has accepted this run only with fixed sites" : Consent.ValidateCore(Site!, core, run.IsMasked);

    /// <inheritdoc cref="PrivateLedger.Reserve"/>
    /// <param name="colluders">What the run's noise is sized for; null if the seed node does not say.</param>
    /// <param name="statesGroups">Whether the result will state that it protects whole people.</param>
    /// <param name="core">Null for fixed sites.</param>
    public ReservationRefusal? Reserve(
        IReadOnlyList<string> sites, int? colluders, PrivateRecipe recipe = default, bool statesGroups = false,
        IReadOnlyList<string>? core = null)
    {
        Study asked = core is null
            ? study.For(sites, run.IsMasked, colluders ?? terms.Colluders) with { Recipe = recipe }
            : AgreeOnCore(sites, core);
        bool trustsTooMuch = asked.Privacy!.Colluders < study.For(sites, run.IsMasked, terms.Colluders).Privacy!.Colluders;
        if (trustsTooMuch || (statesGroups && run.Unit == ProtectedUnit.Row))
        {
            string setting = trustsTooMuch ? "node.policy.colluders" : "data.csv.group";
            return new($"the run's terms no longer fit the site's {setting}. Start the run under another name", []);
        }

        return ledger?.Reserve(run with { Question = study.QuestionOf(asked) });
    }

    /// <summary>
    /// Returns the terms and the answerer for these sites. If they are fixed, the noise is sized for their number, so the terms
    /// let no answer leave unless the holders of exactly these names share its masks.
    /// </summary>
    /// <param name="answered">See <see cref="PrivateAnswerer.Answered"/>.</param>
    /// <param name="core">A core that <see cref="ValidateCore"/> accepts; null for fixed sites.</param>
    public (QuerySite Terms, IQueryAnswerer Answerer) Join(
        IReadOnlyList<string> sites, ISecretRandomness secrets, Action<IReadOnlyList<NoisyLayout>, long[]>? answered = null,
        IReadOnlyList<string>? core = null)
    {
        Study agreed = core is null ? study.For(sites, run.IsMasked, terms.Colluders) : AgreeOnCore(sites, core);
        int place = sites.ToList().FindIndex(name => name == ComparedAs);
        agreed = agreed with { OwnPlace = place < 0 ? null : place };
        int? colluders = agreed.Privacy!.Colluders < sites.Count - 1 ? agreed.Privacy.Colluders : null;
        AnswerBook Pay(string question) =>
            ledger?.Pay(run with { Question = question, Colluders = colluders }, table.Counts) ?? AnswerBook.InMemory();
        var answerer = new PrivateAnswerer(study, agreed, table, secrets, Pay) { Answered = answered, Site = Site };
        if (core is not null)
        {
            return (new(run.IsMasked, default) { Core = core }, answerer);
        }

        string? Admit(ClientId[] cohort) => answerer.Bind(cohort) ? null
            : $"{QueryWork.Refused}the sites that share masks are not those for which the noise was drawn. To pay for a new "
                + "answer, start the run with another random seed";
        return (new(run.IsMasked, default) { AdmitCohort = Admit, Peers = sites }, answerer);
    }

    private Study AgreeOnCore(IReadOnlyList<string> sites, IReadOnlyList<string> core) =>
        study.For(sites, run.IsMasked, PersonPrivacy.AllSites) with { Recipe = PrivateRecipe.Elastic, Core = core };
}
