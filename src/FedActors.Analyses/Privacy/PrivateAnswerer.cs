using FedActors.Analyses.PrivateMethods;

namespace FedActors.Analyses.Privacy;

/// <summary>The site's side of a private study. Every refusal is decided before a row is touched.</summary>
/// <param name="agreed">The sites, the masks and the fewest colluders that this site accepts.</param>
/// <param name="pay">Pays for a question and returns its answers so far, or throws <see cref="QueryRefusedException"/>.</param>
internal sealed class PrivateAnswerer(
    PrivateStudy study, Study agreed, PrivateTable table, ISecretRandomness secrets, Func<string, AnswerBook> pay)
    : IQueryAnswerer
{
    private readonly Lock _gate = new();
    private readonly RollingSum _rolling = new(table);
    private int? _colluders;
    private Stage? _stage;
    private AnswerBook? _book;

    /// <summary>Called with each noisy answer before it is masked, for the site's log.</summary>
    public Action<IReadOnlyList<NoisyLayout>, long[]>? Answered { get; init; }

    /// <summary>This site's name. A study whose sites may change needs it.</summary>
    public string? Site { get; init; }

    public int LastStride { get; private set; } = 1;

    private bool IsElastic => agreed.Recipe == PrivateRecipe.Elastic;

    public long[] Answer(ReadOnlyMemory<byte> query, CancellationToken cancellation)
    {
        using Lock.Scope turn = _gate.EnterScope();
        (PrivateQuery asked, PrivateSeat? seat, Part[] parts) = Admit(query.Span);
        _book ??= pay(asked.Question());
        NoisyLayout[] layouts = [.. parts.Select(part => part.Layout)];
        long[] answer = seat is null
            ? _book.Answer($"{Sha256Digest.Of(query.Span)}", Shares.Of(layouts), table, () => [.. parts.SelectMany(Draw), 1])
            : [.. parts.SelectMany(part => Release(asked, part)), .. RepeatCensus(asked, seat), 1];
        LastStride = seat is not null && layouts.Any(each => each.Layout.IsSampled) ? seat.Stride : 1;
        Answered?.Invoke(layouts, answer);
        return answer;
    }

    /// <inheritdoc cref="AnswerBook.Bind"/>
    public bool Bind(ClientId[] cohort) => cohort.Length == agreed.Sites.Count && _book?.Bind(cohort) == true;

    private static double[][] Encode(double[][] person, IAnswersByRow rows)
    {
        try
        {
            return Array.ConvertAll(person, rows.Encode);
        }
        catch (Exception)
        {
            // A failure would reveal that the filter selects somebody.
            return [];
        }
    }

    private long[] Draw(Part part)
    {
        long[] sum = part.Sum();
        DiscreteGaussian.ForStddev(part.Layout.SiteDeviation, secrets).AddTo(sum);
        return sum;
    }

    private long[] Release(PrivateQuery asked, Part part) => part.Layout.Weight == 0
        ? new long[part.Layout.Length]
        : _book!.Answer(asked.KeyAnswer(part.Layout), Shares.Of([part.Layout]), table, () => Draw(part));

    private long[] RepeatCensus(PrivateQuery asked, PrivateSeat seat)
    {
        if (asked.Survey is not null)
        {
            return [];
        }

        CensusField census = StageOf(asked).Census!;
        PrivateQuery first = asked with { Analyses = [census.FirstQuery] };
        return census.Write(Release(first, Prepare(first, analysis: 0, seat: null)), seat);
    }

    private (PrivateQuery, PrivateSeat?, Part[]) Admit(ReadOnlySpan<byte> query)
    {
        try
        {
            var asked = PrivateQuery.Read(query);
            if (!MatchesRun(asked))
            {
                throw new QueryRefusedException("the query does not match the run that the site has accepted");
            }

            if (asked.Colluders < agreed.Privacy!.Colluders || asked.Colluders != (_colluders ??= asked.Colluders))
            {
                throw new QueryRefusedException("the query's noise does not match the run or node.policy.colluders");
            }

            PrivateSeat? seat = IsElastic ? FindSeat(asked.Cohort ?? []) : null;
            if (asked.Survey is { } survey)
            {
                return (asked, seat, [PrepareSurvey(survey)]);
            }

            IEnumerable<int> analyses = Enumerable.Range(0, StageOf(asked).Analyses.Length);
            return (asked, seat, [.. analyses.Where(i => asked.Analyses[i] is not null).Select(i => Prepare(asked, i, seat))]);
        }
        catch (Exception error) when (error is JsonException or AnalysisException)
        {
            throw new QueryRefusedException(error is JsonException ? "the query is not a valid private query" : error.Message);
        }
    }

    private bool MatchesRun(PrivateQuery asked)
    {
        bool asksSomething = asked.Survey is null
            ? asked.Analyses.Count == study.Plan.Analyses.Count && (IsElastic || asked.Analyses.Any(each => each is not null))
            : study.Survey is not null;
        bool hasSites = IsElastic
            ? asked is { Recipe: PrivateRecipe.Elastic, Core: { } core } && core.SequenceEqual(agreed.Core!)
            : asked.Recipe != PrivateRecipe.Elastic && asked.Sites.SequenceEqual(agreed.Sites);
        return asked.Subject == study.Subject && asked.IsMasked == agreed.IsMasked && hasSites && asksSomething;
    }

    /// <summary>The sites of the core hide each other only if they all answer in the same way.</summary>
    private PrivateSeat FindSeat(IReadOnlyList<PrivateSeat> cohort)
    {
        PrivateSeat Find(string? site) => cohort.FirstOrDefault(seat => seat is { IsValid: true } && seat.Site == site)
            ?? throw new QueryRefusedException($"the query gives {site} no valid part in the sum");
        PrivateSeat[] core = [.. agreed.Core!.Select(Find)];
        return core.All(seat => seat == core[0] with { Site = seat.Site, Stride = 1 })
            ? Find(Site)
            : throw new QueryRefusedException("the query does not ask the same of all sites that must be in every sum");
    }

    private Study Sized => IsElastic ? agreed : study.For(agreed.Sites, agreed.IsMasked, _colluders!.Value);

    /// <summary>The scales need no trust: whatever they are, each person's answer is clipped and each share is counted.</summary>
    private Stage StageOf(PrivateQuery asked)
    {
        if (_stage is null || !MeasuredScales.AreEqual(_stage.Scales, asked.Scales) || !_stage.Sites.SequenceEqual(asked.Sites))
        {
            int place = agreed.OwnPlace is { } own ? asked.Sites.ToList().IndexOf(agreed.Sites[own]) : -1;
            Study listed = agreed with { Sites = asked.Sites, OwnPlace = place < 0 ? null : place };
            PrivateAnalysis[] analyses = study.Create(study.Apply(asked.Scales, listed));
            var noise = new StudyNoise(Sized, analyses.Length, asked.Scales?.Left ?? 1);
            _stage = new Stage(asked.Scales, asked.Sites, analyses, noise, IsElastic ? new(analyses[0], noise) : null);
        }

        return _stage;
    }

    private Part PrepareSurvey(SurveyQuery query)
    {
        NoisyLayout layout = new StudyNoise(Sized, analyses: 1).For(study.Survey!.Layout(query));
        return new(layout, () => layout.Sum(table.People, study.Survey.Answer(query)));
    }

    /// <param name="seat">Null for the full work at the full weight.</param>
    private Part Prepare(PrivateQuery asked, int analysis, PrivateSeat? seat)
    {
        (Stage stage, JsonElement query) = (StageOf(asked), asked.Analyses[analysis]!.Value);
        (Computation steps, IAnswersByRow rows) = stage.Analyses[analysis];
        NoisyLayout layout = stage.Noise.For(steps.Layout(query)).Weigh(seat?.Weight ?? 1);
        RowAnswer answer = rows.Answer(query);
        long[] Sum(IEnumerable<int> chosen)
        {
            double[][][] people = stage.Encoded[analysis] ??= [.. table.People.Select(person => Encode(person, rows))];
            return layout.Sum(chosen.Where(i => study.IsAmong(layout.People, table.People[i])).Select(i => people[i]), answer);
        }

        return seat is not null && layout.Layout.IsSampled
            ? new(layout, () => _rolling.Sum(layout, asked.Round, seat.Stride, Sum))
            : new(layout, () => Sum(Enumerable.Range(0, table.People.Count)));
    }

    /// <param name="Sum">Computes the part without noise.</param>
    private sealed record Part(NoisyLayout Layout, Func<long[]> Sum);

    private sealed record Stage(
        MeasuredScales? Scales, IReadOnlyList<string> Sites, PrivateAnalysis[] Analyses, StudyNoise Noise, CensusField? Census)
    {
        /// <summary>The people's rows as each analysis has encoded them.</summary>
        public double[][][]?[] Encoded { get; } = new double[Analyses.Length][][][];
    }
}
