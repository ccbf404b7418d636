using System.Text.Json;
using FedActors.Analyses.Methods;
using FedActors.Analyses.Primitive;
using FedActors.Analyses.Privacy;
using FedActors.Analyses.StudyResults;
using FedActors.Core.Queries;
using FedActors.Core.Randomness;

namespace FedActors.Node.Tests;

/// <summary>Runs a private model at sites that come and go. Their names are their numbers.</summary>
internal sealed class PrivateFleet(PrivateStudy study, double[][][] tables)
{
    /// <summary>The answers that each site has drawn in the last run.</summary>
    public List<NoisyAnswer>[] Drawn { get; private set; } = [];

    /// <summary>The number of sums so far.</summary>
    public int Sums { get; private set; }

    public static Attendee[] List(params IEnumerable<int> sites) => [.. sites.Select(site => new Attendee($"{site}"))];

    /// <summary>Before each change, the old cohort answers the pending query in vain, and a new leader takes over.</summary>
    /// <param name="attend">Returns the cohort for a query, or for null, the first sites.</param>
    public StudyResult Run(Func<Query?, Attendee[]> attend)
    {
        Study Agree(IEnumerable<string> sites) =>
            study.For([.. sites], isMasked: true, PersonPrivacy.AllSites) with { Recipe = PrivateRecipe.Elastic, Core = [] };
        (Sums, Drawn) = (0, [.. tables.Select(_ => new List<NoisyAnswer>())]);
        var sites = tables.Select((rows, site) => new PrivateAnswerer(
            study, Agree([$"{site}"]) with { OwnPlace = 0 }, new([.. rows.Select(row => new[] { row })]),
            new SeededSecrets(1, 0, site), _ => new AnswerBook([], Drawn[site].Add)) { Site = $"{site}" })
            .ToDictionary(site => site.Site!);
        Study first = Agree(attend(null).Select(each => each.Site));
        Attendee[] cohort = [.. first.Sites.Select(site => new Attendee(site))];
        long[] Add(Query query) => cohort.Select(each => sites[each.Site].Answer(query.Body, CancellationToken.None))
            .Aggregate((sum, answer) => [.. sum.Zip(answer, (a, b) => a + b)]);

        var source = new PrivateSource(study, first);
        byte[] state = source.Start();
        for (; source.Ask(state) is { } query; Sums++)
        {
            (long[] total, Attendee[] next) = (Add(query), attend(query));
            if (!next.SequenceEqual(cohort))
            {
                (state, cohort, source) = (source.Regroup(state, next), next, new PrivateSource(study, first));
                total = Add(source.Ask(state)!);
            }

            state = source.Update(state, total);
        }

        return JsonSerializer.Deserialize(source.Finish(state), ResultJson.Default.StudyResult)!;
    }
}
