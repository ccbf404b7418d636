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
    private int? _colluders;
    private Stage? _stage;
    private AnswerBook? _book;

    /// <summary>Called with each noisy answer before it is masked, for the site's log.</summary>
    public Action<IReadOnlyList<NoisyLayout>, long[]>? Answered { get; init; }

    public long[] Answer(ReadOnlyMemory<byte> query, CancellationToken cancellation)
    {
        using Lock.Scope turn = _gate.EnterScope();
        (string question, (NoisyLayout Layout, Func<long[]> Sum)[] parts) = Admit(query.Span);
        _book ??= pay(question);
        long[] answer = _book.Answer($"{Sha256Digest.Of(query.Span)}", Shares.Of(parts.Select(part => part.Layout)), table, () =>
        [
            .. parts.SelectMany(part =>
            {
                long[] sum = part.Sum();
                DiscreteGaussian.ForStddev(part.Layout.SiteDeviation, secrets).AddTo(sum);
                return sum;
            }),
            1,
        ]);
        Answered?.Invoke([.. parts.Select(part => part.Layout)], answer);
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

    private (string, (NoisyLayout, Func<long[]>)[]) Admit(ReadOnlySpan<byte> query)
    {
        try
        {
            var asked = PrivateQuery.Read(query);
            bool asksSomething = asked.Survey is null
                ? asked.Analyses.Count == study.Plan.Analyses.Count && asked.Analyses.Any(each => each is not null)
                : study.Survey is not null;
            if (asked.Subject != study.Subject || asked.IsMasked != agreed.IsMasked || !asked.Sites.SequenceEqual(agreed.Sites)
                || !asksSomething)
            {
                throw new QueryRefusedException("the query does not match the run that the site has accepted");
            }

            if (asked.Colluders < agreed.Privacy!.Colluders || asked.Colluders != (_colluders ??= asked.Colluders))
            {
                throw new QueryRefusedException("the query's noise does not match the run or node.policy.colluders");
            }

            if (asked.Survey is { } survey)
            {
                return (asked.Question(), [PrepareSurvey(survey)]);
            }

            Stage stage = StageOf(asked.Scales);
            return (asked.Question(),
                [.. asked.Analyses.Index().Where(each => each.Item is not null)
                    .Select(each => Prepare(stage, each.Index, each.Item!.Value))]);
        }
        catch (Exception error) when (error is JsonException or AnalysisException)
        {
            throw new QueryRefusedException(error is JsonException ? "the query is not a valid private query" : error.Message);
        }
    }

    private Study Sized => study.For(agreed.Sites, agreed.IsMasked, _colluders!.Value);

    /// <summary>The scales need no trust: whatever they are, each person's answer is clipped and each share is counted.</summary>
    private Stage StageOf(MeasuredScales? scales)
    {
        if (_stage is null || !MeasuredScales.AreEqual(_stage.Scales, scales))
        {
            PrivateAnalysis[] analyses = study.Create(study.Apply(scales, agreed));
            var noise = new StudyNoise(Sized, analyses.Length, scales?.Left ?? 1);
            _stage = new Stage(scales, analyses, noise, new double[analyses.Length][][][]);
        }

        return _stage;
    }

    private (NoisyLayout, Func<long[]>) PrepareSurvey(SurveyQuery query)
    {
        NoisyLayout layout = new StudyNoise(Sized, analyses: 1).For(study.Survey!.Layout(query));
        return (layout, () => layout.Sum(table.People, study.Survey.Answer(query)));
    }

    private (NoisyLayout, Func<long[]>) Prepare(Stage stage, int analysis, JsonElement query)
    {
        (Computation steps, IAnswersByRow rows) = stage.Analyses[analysis];
        (NoisyLayout layout, RowAnswer answer) = (stage.Noise.For(steps.Layout(query)), rows.Answer(query));
        long[] Sum()
        {
            double[][][] people = stage.Encoded[analysis] ??= [.. table.People.Select(person => Encode(person, rows))];
            return layout.Sum(people.Where((_, i) => study.IsAmong(layout.People, table.People[i])), answer);
        }

        return (layout, Sum);
    }

    /// <param name="Encoded">The people's rows as each analysis has encoded them.</param>
    private sealed record Stage(MeasuredScales? Scales, PrivateAnalysis[] Analyses, StudyNoise Noise, double[][][]?[] Encoded);
}
