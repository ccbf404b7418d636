using FedActors.Analyses.StatisticalMethods.Preparation;

namespace FedActors.Analyses.Studies;

/// <summary>
/// The site's side of a study. The site runs only the computations in its own copy of the plan, and applies its own disclosure
/// rules.
/// </summary>
internal sealed class StudyAnswerer(StudyPlan plan, MethodCatalogue methods, StudyTable table, StudySite site) : IQueryAnswerer
{
    private readonly Lock _gate = new();
    private readonly ArrayCache<long> _answers = new();
    private readonly StudyQueryReader _queries = new();
    private Prepared? _prepared;

    public int LastStride { get; private set; } = 1;

    public long[] Answer(ReadOnlyMemory<byte> query, CancellationToken cancellation)
    {
        lock (_gate)
        {
            try
            {
                StudyQuery asked = _queries.Read(query.Span);
                bool isCount = asked.Analyses.Count == 0;
                Prepared study = _prepared = isCount || asked.Analysed is not null ? Admit(asked) : throw new JsonException();
                (SumLayout layout, SumWriter sum) = isCount ? Count(study, asked)
                    : asked.Screening is { IsOpen: true } known ? Screen(study, known)
                    : Compute(study, asked, cancellation);
                sum.Integers(StudyComputations.SitesField)[0] = 1;
                long[] answer = sum.Encode(study.Rows.Data);
                site.Answered?.Invoke(layout, answer);
                LastStride = sum.Stride;
                return answer;
            }
            catch (Exception error) when (error is DisclosureException or AnalysisException)
            {
                throw new QueryRefusedException(error.Message);
            }
            catch (JsonException)
            {
                throw new QueryRefusedException("the query is not a valid study query");
            }
        }
    }

    private Prepared Admit(StudyQuery asked)
    {
        Prepared study = _prepared is { } known
            && JsonMarshal.GetRawUtf8Value(known.Json).SequenceEqual(JsonMarshal.GetRawUtf8Value(asked.Study))
                ? known
                : Prepare(asked.Study);
        if (!KeepsCoreTogether(study.Study, asked))
        {
            throw new QueryRefusedException("the query does not ask the same of all sites that must be in every sum");
        }

        AdmittedRows before = study.Admitted, now = site.Admit?.Invoke(study.Study, asked) ?? before;
        if (now.Table == before.Table && now.HidesOwnFigures == before.HidesOwnFigures)
        {
            return study with { Admitted = now };
        }

        StudySite rules =
            now.HidesOwnFigures ? site with { Permissions = site.Permissions & ~SitePermissions.FiguresBySite } : site;
        return study with { Admitted = now, Rows = Code(now.Table, study.Study, rules) };
    }

    /// <summary>The query's digest enters the masks, so a sum can be read only if all its sites have passed the same query.</summary>
    private static bool KeepsCoreTogether(Study study, StudyQuery asked)
    {
        if (study.Core is not { } core)
        {
            return asked is { Cohort: null, Counted: null };
        }

        IReadOnlyList<string> counted = asked.Counted ?? [];
        return asked.Cohort is { } cohort
            && cohort.All(each => each is { Site: not null, Stride: >= 1 and <= Attendee.StrideMax })
            && core.All(name => cohort.FirstOrDefault(each => each.Site == name) is { Stride: 1 })
            && (core.All(counted.Contains) || !core.Any(counted.Contains));
    }

    private CodedRows Code(StudyTable rows, Study study, StudySite rules) => new(rows, study,
        plan.Analyses.Any(analysis => methods.Find(analysis.Kind) is { } method && StudyComputations.CountsRowsOnly(method))
            ? rules with { CellMin = rows.People.RowsMin(rules.CellMin) } : rules);

    private (SumLayout, SumWriter) Count(Prepared study, StudyQuery asked)
    {
        SumLayout layout = ParticipantCount.Layout(study.Study);
        var sum = new SumWriter(layout);
        if (asked.Counted?.Contains(site.Name) != true)
        {
            ParticipantCount.Answer(study.Study, study.Rows, study.Admitted.NeedsTotal, sum, isPooledOnly: plan.CountsPeople);
        }

        return (layout, sum);
    }

    private (SumLayout, SumWriter) Screen(Prepared study, ScreeningTotals known)
    {
        SumLayout layout = new Screening(study.Study.Derived, StudyNeeds.Of(plan, methods).Expressions)
            .AddTo(StudyComputations.Layout(plan, _ => null), site.IsMasked ? known : throw new JsonException());
        var sum = new SumWriter(layout);
        if (site.Screen?.Invoke(study.Admitted.Table) is { } rows)
        {
            Screening.Answer(known, rows, sum);
        }

        return (layout, sum);
    }

    private (SumLayout, SumWriter) Compute(Prepared study, StudyQuery asked, CancellationToken cancellation)
    {
        IReadOnlyList<JsonElement?> queries = asked.Analyses;
        if (queries.Count != plan.Analyses.Count || study.Rows.HasErrors)
        {
            throw new QueryRefusedException("the query does not match the approved analyses and the site's columns");
        }

        SumLayout layout = StudyComputations.Layout(plan, i => queries[i] is { } query
            ? Guard(i, () => study.Computations[i].Layout(query)) : null);
        int stride = asked.Cohort?.FirstOrDefault(each => each.Site == site.Name)?.Stride ?? 1;
        var sum = new SumWriter(layout, _answers) { Stride = layout.IsSampled ? stride : 1 };
        foreach ((int i, JsonElement? query) in queries.Index().Where(each => each.Item is not null))
        {
            cancellation.ThrowIfCancellationRequested();
            Guard(i, () =>
            {
                study.Computations[i].Answer(query!.Value, study.Rows.Data, sum.Part(plan.Analyses[i].Name));
                return true;
            });
        }

        return (layout, sum);
    }

    private Prepared Prepare(JsonElement json)
    {
        Study study = json.Deserialize(ResultJson.Default.Study) is { Columns: not null, Sites: not null } read
            && read.Columns.All(column => column?.Name is not null && column.Levels?.Contains(null!) != true)
            && read.Columns.DistinctBy(column => column.Name).Count() == read.Columns.Count ? read : throw new JsonException();
        string? flaw = !study.Sites.Contains(site.Name) ? "the query's study does not list this site"
            : study.IsMasked != site.IsMasked
            ? $"the query is for a study {(study.IsMasked ? "with" : "without")} secure aggregation, which does not match the "
                + "run that the site accepted"
            : study.CellMin < site.CellMin ? "the query's disclosure threshold for totals is below node.policy.cell-min = "
                + $"{site.CellMin}"
            : Wording.Key(study.Label ?? "") != Wording.Key(table.Options.Label ?? "") ? "the query's study and the site use "
                + "different label columns"
            : null;
        CodedRows rows = Code(table, flaw is null ? study : throw new QueryRefusedException(flaw), site);
        if (!site.CountsOverAllSites && Threshold.IsFew(rows.Data.People.All, site.CellMin))
        {
            throw new QueryRefusedException(
                $"the site has fewer {(rows.Data.People.Repeat ? "people" : "complete rows")} than "
                + $"node.policy.cell-min = {site.CellMin}. "
                + "Leave out the columns in which it has missing values, or run without this site");
        }

        // Counting such a table would end the run for all sites, whereas a newcomer that refuses is only left out.
        if (rows.HasErrors && study.Core?.Contains(site.Name) == false)
        {
            StudyColumn wrong = study.Columns
                .Where((each, i) => rows.IsUnlisted[i] && !CodedRows.ToleratesUnlisted(study, each)).First();
            throw new QueryRefusedException($"the site's column \"{wrong.Name}\" contains a few values of another type. "
                + "`fedactors data show FILE` shows how it is read");
        }

        if (plan.ScoresModel && rows.MostlyUnlisted is { } misfit)
        {
            throw new QueryRefusedException($"most values of \"{misfit}\" are unknown to the model. If the site has other names "
                + "for them, map those with data.csv.spellings");
        }

        StudyPlan own = plan.HoldsOut ? plan.With("test-share", $"{table.TestShare}") : plan;
        Computation[] computations =
            [.. own.Analyses.Select((analysis, i) => Guard(i, () => StudyComputations.Create(analysis, plan, methods, study)))];
        return new Prepared(json, study, new AdmittedRows(table), rows, computations);
    }

    private T Guard<T>(int analysis, Func<T> call)
    {
        try
        {
            return call();
        }
        catch (Exception error) when (error is not (OutOfMemoryException or OperationCanceledException))
        {
            string name = $"analysis \"{plan.Analyses[analysis].Name}\"";
            if (error is DisclosureException or AnalysisException)
            {
                throw new QueryRefusedException($"{name}: {error.Message}");
            }

            // An analysis needs this site, and may be a user's own method. Its author is told at once which one has failed.
            throw new QueryRefusedException(
                $"{name}: the method \"{plan.Analyses[analysis].Kind}\" failed at the site: {site.Explain(error)}")
            {
                Failure = NodeFailures.FindShortage(error) ?? (plan.TrainsModel ? NodeFailure.Other : null),
            };
        }
    }

    private sealed record Prepared(
        JsonElement Json, Study Study, AdmittedRows Admitted, CodedRows Rows, Computation[] Computations);
}
