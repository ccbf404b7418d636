namespace FedActors.Computations.Agreement;

/// <summary>What the sites' descriptions decide for an exact or private study, on any host.</summary>
internal sealed class StudyAgreement(StudyOptions run, bool isMasked)
{
    public ChangeDecisions Decisions { get; init; } = ChangeDecisions.None;

    private bool MayChange => run.Run is { SelectsAll: true, IsRegion: false };

    /// <param name="sites">At least one, in ordinal order.</param>
    /// <exception cref="AgreementException">The tables are incompatible with each other or with the plan.</exception>
    /// <exception cref="MalformedInputException">A site cannot pay for a private study, or no site has enough rows.</exception>
    public Study Reach(AnalysisNeeds needs, IReadOnlyList<(string Site, SiteTable Table)> sites)
    {
        Study study = run.PrivateStudy() is { } declared
            ? SitePrivacy.Merge(declared, isMasked, sites, MayChange) with
            {
                Confirmations = SiteTable.ListConfirmations(sites),
                MissingWords = MissingUnion.ListForStudy(sites, declared.Columns),
            }
            : StudyMerge.Run(run.Plan, needs, sites) with { Core = ChooseCore(sites) };
        SeriesAgreement.RequireChoice(run, sites.Select(site => site.Table));
        if (KindAgreement.WarnOfUndeclared(run, sites.Select(site => site.Table)) is [var undeclared])
        {
            study = study with { Notes = [.. study.Notes ?? [], undeclared] };
        }

        string[] features = [.. study.Columns.Select(column => column.Name).Where(name => name != study.Label)];
        UnknownColumns.Require(run, sites.Select(site => site.Table), features);
        Finding[] findings =
        [
            .. RowMemory.Check(sites),
            .. SiteTable.ListSamples(sites),
            .. study.Core is null ? [] : Finding.SitesIdle.Find(StudyCore.ListIdle(sites)),
        ];
        if (study.Privacy?.StoredOn is { } day)
        {
            findings = [.. findings, new Finding.AnswersReused(day, run.TrainsModel)];
        }

        return Announce(study, findings) with { IsMasked = isMasked, Seed = run.Seed };
    }

    /// <summary>Returns the <see cref="Study.Core"/> that these sites would get.</summary>
    public IReadOnlyList<string>? ChooseCore(IReadOnlyList<(string Site, SiteTable Table)> sites)
    {
        if (!MayChange)
        {
            return null;
        }

        return sites is not [] && run.PrivateStudy() is { } declared
            ? SitePrivacy.Agree(declared, isMasked, sites, mayChange: true).Core
            : StudyCore.Choose(sites, isMasked, Decisions);
    }

    /// <inheritdoc cref="StudyDescription.CountWithOneClass"/>
    public int CountWithOneClass(IEnumerable<SiteTable> tables) => MayChange ? StudyDescription.CountWithOneClass(tables) : 0;

    /// <summary>Returns what a site adds to a study that has begun.</summary>
    /// <param name="study">The study with which the run began.</param>
    /// <param name="founders">What the sites of that study have said about their units.</param>
    /// <param name="admitted">The earlier newcomers.</param>
    /// <exception cref="AgreementException">The site cannot join. The message names none of its values.</exception>
    public StudyAddition ReviewNewcomer(
        Study study, SiteChecks founders, IEnumerable<string> admitted, string site, SiteTable table)
    {
        Study present = study with { Sites = [.. study.Sites, .. admitted] };
        if (StudyCore.ValidateNewcomer(present, site, table, Decisions) is { } refusal)
        {
            throw new AgreementException(refusal);
        }

        StudyAddition addition = new StudyGrowth(run, study).Review(site, table);
        Confirmation[]? given = SiteTable.ListConfirmations([(site, table)]);
        Finding[] copies = SiteHoldOut.FindCopies([(site, table)]);
        AgreementException.RequireAnswers([.. copies, .. CompareUnits(study, founders, site, table)], given);
        return addition with { Confirmations = given };
    }

    private static Finding[] CompareUnits(Study study, SiteChecks founders, string site, SiteTable table)
    {
        (string, ColumnMagnitude[])[] first = [.. founders.Magnitudes.Select(each => (each.Key, each.Value))];
        IEnumerable<string> alike =
            study.Columns.Select(column => column.Name).Where(name => UnitCheck.Find(first, [name]) is []);
        return [.. UnitCheck.Find([.. first, (site, table.ListMagnitudes())], alike).OfType<Finding.OtherUnits>()
            .Select(found => found.Sites.Contains(site) ? found : found with { Sites = [site], IsLarger = !found.IsLarger })];
    }

    /// <summary>A model shows findings in its summary. An analysis has none, and repeats them as notes.</summary>
    private Study Announce(Study study, Finding[] findings)
    {
        study = study.AddFindings(findings);
        return findings is [] || run.Plan.HoldsOut ? study
            : study with { Notes = [.. study.Notes ?? [], .. findings.Select(finding => finding.Describe().TrimEnd('.'))] };
    }
}
