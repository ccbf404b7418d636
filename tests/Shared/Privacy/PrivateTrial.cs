using System.Numerics.Tensors;
using System.Text.Json;
using FedActors.Analyses.Primitive;
using FedActors.Analyses.Privacy;
using FedActors.Analyses.StudyResults;
using FedActors.Configuration;
using FedActors.Configuration.Tabular;
using FedActors.Core.Queries;
using FedActors.Core.Randomness;

namespace Shared.Privacy;

/// <summary>Runs a private study of rows in memory at four sites, with seeded noise and without actors.</summary>
internal sealed class PrivateTrial(StudyOptions run, int colluders = 0)
{
    private static readonly string[] Sites = ["a", "b", "c", "d"];

    public PrivateTrial(string settings, int colluders = 0)
        : this((StudyOptions)TabularSettings.Reader.ReadText(settings, "private.conf"), colluders)
    {
    }

    public PrivateStudy Study { get; } = run.PrivateStudy()!;

    /// <summary>Null for the latest.</summary>
    public PrivateRecipe? Recipe { get; init; }

    public Study Agreed => Study.For(Sites, isMasked: true, colluders) with { Recipe = Recipe ?? Study.Recipe };

    public static PrivateTrial Regression(bool isLogistic, int colluders = 0) => new($$"""
        analysis { kind = glm, family = {{(isLogistic ? "binomial" : "gaussian")}}, formula = "y ~ a + b + c + d + e" }
        person-privacy { epsilon = 1, bounds { a = [-5, 5], b = [-6, 6], c = [0, 15], d = [20, 80] }, levels.e = [f, m] }
        person-privacy.{{(isLogistic ? "levels.y = [0, 1]" : "bounds.y = [-8, 10]")}}
        """, colluders);

    public static PrivateTrial Survival(string groups, int colluders = 0) => new($$"""
        analysis { kind = kaplan-meier, formula = "Surv(time, died) ~ {{groups}}" }
        person-privacy { epsilon = 1, bounds.time = [0, 20], levels { died = [0, 1], arm = [a, b] } }
        """, colluders);

    /// <summary>A model of <see cref="Patients"/>, whose sites trust no other.</summary>
    public static PrivateTrial Model(string kind, double epsilon, string more = "") => new(FormattableString.Invariant($$"""
        model.kind = {{kind}}, data { label = y, test-share = 0.2 }
        person-privacy { epsilon = {{epsilon}}, numbers = [age, sodium, cost], levels { y = [no, yes], ward = [a, b, c] } }
        {{more}}
        """), colluders: 3);

    /// <summary>Draws y, age, a narrow sodium, a skewed cost, ward, and the number that selects test rows.</summary>
    /// <param name="strength">The factor of all effects; 0 for a label that nothing predicts.</param>
    public static double[][] Patients(int people, int seed, double strength = 1)
    {
        var random = new SeededRandom((ulong)seed, 0, 0, RandomPurpose.DataGeneration);
        return [.. Enumerable.Range(0, people).Select(_ =>
        {
            (double age, double sodium, double cost) = (random.NextGaussian(), random.NextGaussian(), random.NextExponential(1));
            int ward = random.NextInt(3);
            double margin = (strength * (age - (0.8 * sodium) + (0.5 * (cost - 1)) + (0.5 * (ward - 1)))) - 0.8;
            return new[]
            {
                random.NextBool(1 / (1 + Math.Exp(-margin))) ? 1 : 0, 60 + (15 * age),
                random.NextBool(0.05) ? double.NaN : 140 + (3 * sodium),
                4000 * cost, random.NextBool(0.05) ? double.NaN : ward, random.NextDouble(),
            };
        })];
    }

    /// <summary>Draws times with a hazard of 0.08 in both arms, censored at whole times.</summary>
    public static double[][] Lifetimes(int people, int seed)
    {
        var random = new SeededRandom((ulong)seed, 0, 0, RandomPurpose.DataGeneration);
        return [.. Enumerable.Range(0, people).Select(row =>
        {
            (double death, int end) = (random.NextExponential(1 / 0.08), 1 + random.NextInt(40));
            return new[] { Math.Min(death, end), death <= end ? 1 : 0, row % 2 };
        })];
    }

    /// <summary>
    /// Fits a <see cref="Regression"/> to correlated, skewed, uniform and binary terms. Returns whether each interval covers the
    /// true coefficient, or null if it is withheld.
    /// </summary>
    public bool?[] Covers(int people, int seed, double strength = 1)
    {
        double[] truth = [.. new[] { -1.5, 0.5, -0.3, 0.25, 0.01, 0.4 }.Select(value => strength * value)];
        var random = new SeededRandom((ulong)seed, 0, 0, RandomPurpose.DataGeneration);
        double[][] rows = [.. Enumerable.Range(0, people).Select(_ =>
        {
            double a = random.NextGaussian();
            double[] row =
                [1, a, (a / 2) + random.NextGaussian(), random.NextExponential(1), 20 + random.NextInt(61),
                    random.NextBool(0.3) ? 1 : 0];
            double mean = TensorPrimitives.Dot<double>(row, truth);
            row[0] = Study.Columns[0].Levels is null ? mean + random.NextGaussian() : random.NextBool(1 / (1 + Math.Exp(-mean)))
                ? 1 : 0;
            return row;
        })];
        return [.. Run(rows, seed).Analyses[0].Terms!.Zip(truth,
            (term, value) => term.Lower is null ? (bool?)null : term.Lower <= value && value <= term.Upper)];
    }

    /// <param name="rows">The values in the order of the study's columns. Trees need a last value that selects test rows.</param>
    /// <param name="answered">Receives the layouts of the first site's answers.</param>
    public (PrivateSource Source, PrivateAnswerer[] Sites) Prepare(
        double[][] rows, int seed, Action<IReadOnlyList<NoisyLayout>>? answered = null)
    {
        Study agreed = Agreed;
        return ((PrivateSource)run.QueriesFor(agreed), [.. Sites.Select((_, site) => new PrivateAnswerer(
            Study, agreed with { OwnPlace = site },
            new([.. rows.Where((_, row) => row % Sites.Length == site).Select(row => new[] { row })]),
            new SeededSecrets((ulong)seed, 0, site), _ => AnswerBook.InMemory())
        {
            Answered = site == 0 && answered is not null ? (parts, _) => answered(parts) : null,
        })]);
    }

    /// <inheritdoc cref="Prepare"/>
    public StudyResult Run(double[][] rows, int seed, Action<IReadOnlyList<NoisyLayout>>? answered = null)
    {
        (PrivateSource source, PrivateAnswerer[] sites) = Prepare(rows, seed, answered);
        return Lead(source, query => sites.Select(site => site.Answer(query, CancellationToken.None)));
    }

    public static StudyResult Lead(IQuerySource source, Func<byte[], IEnumerable<long[]>> ask)
    {
        byte[] state = source.Start();
        while (source.Ask(state) is { } query)
        {
            state = source.Update(state, ask(query.Body).Aggregate((sum, answer) => [.. sum.Zip(answer, (a, b) => a + b)]));
        }

        return JsonSerializer.Deserialize(source.Finish(state), ResultJson.Default.StudyResult)!;
    }
}
