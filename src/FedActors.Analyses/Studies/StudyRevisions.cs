namespace FedActors.Analyses.Studies;

/// <param name="Json">The study as the sites get it.</param>
internal sealed record StudyRevision(Study Study, JsonElement Json, Computation[] Computations);

/// <summary>
/// Derives the study that a state has settled on: its sites, columns and rows. That includes the split, because a run in one
/// process agrees on its study again when it is resumed, perhaps under a later release.
/// </summary>
/// <param name="first">The study with which the run began.</param>
internal sealed class StudyRevisions(Study first, PageStore pages, Func<Study, Computation[]> create)
{
    private (string? Grown, StudyRevision Revision) _last = (null, Build(first, create));

    /// <summary>The revision of the state that was last asked about.</summary>
    public StudyRevision Last => _last.Revision;

    public StudyRevision Find(StudyState state)
    {
        (string? grown, StudyRevision known) = _last;
        bool isSame = grown == state.Grown && known.Study == state.RestoreChoices(known.Study)
            && known.Study.Restarts == (state.Attendance?.Restarts ?? 0)
            && (state.Attendance?.Cohort ?? []).SequenceEqual(known.Study.Cohort ?? [])
            && (state.HasAuthorsFit || known.Study.AuthorsFit is null)
            && (state.ScarceClasses ?? []).SequenceEqual(known.Study.ScarceClasses ?? []);
        return isSame ? known : Renew(state);
    }

    /// <summary>Returns the state's revision with new computations, which have cached nothing.</summary>
    public StudyRevision Renew(StudyState state)
    {
        Study study = Load(state);
        Finding[] findings =
            [.. (state.ScarceClasses ?? []).Select(name => new Finding.ScarceClass(study.Label!, name, study.Fit.PeopleMin))];
        study = state.RestoreChoices(study).AddFindings(findings) with
        {
            Split = state.SharesHoldOut == study.SharesHoldOut ? study.Split : null,
            ScarceClasses = state.ScarceClasses,
            Restarts = state.Attendance?.Restarts ?? 0,
            Cohort = state.Attendance?.Cohort,
            HasAbsences = state.Attendance?.HasAbsences() == true,
        };
        StudyRevision revision = Build(study, create);
        _last = (state.Grown, revision);
        return revision;
    }

    /// <summary>Returns the state whose study lists all of these sites. The earlier sites keep their places.</summary>
    public StudyState Admit(StudyState state, IEnumerable<string> sites)
    {
        Study study = Load(state);
        string[] added = [.. sites.Except(study.Sites)];
        if (added is [])
        {
            return state;
        }

        foreach (string site in added)
        {
            study = (first.Widen?.Invoke(study, site) ?? study) with { Sites = [.. study.Sites, site] };
        }

        return state with { Grown = pages.Put(JsonSerializer.SerializeToUtf8Bytes(study, ResultJson.Default.Study)) };
    }

    private static StudyRevision Build(Study study, Func<Study, Computation[]> create)
    {
        Study sent = study with { Findings = null, Remarks = null, Confirmations = null };
        return new(study, JsonSerializer.SerializeToElement(sent, ResultJson.Default.Study), create(study));
    }

    private Study Load(StudyState state)
    {
        Study study = state switch
        {
            { Grown: { } key } => JsonSerializer.Deserialize(pages.Get(key), ResultJson.Default.Study)!,
            { HasAuthorsFit: false } when first is { AuthorsFit: not null, AgreeWithoutAuthorsFit: { } agree } => agree(),
            _ => first,
        };
        return study with { Observe = first.Observe, Foresee = first.Foresee };
    }
}
