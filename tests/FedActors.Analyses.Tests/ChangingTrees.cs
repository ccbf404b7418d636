using System.Numerics.Tensors;
using FedActors.Analyses.Fitters.Boosting;
using FedActors.Analyses.SavedModels.TreeModels;
using FedActors.Core.Queries;

namespace FedActors.Analyses.Tests;

/// <summary>Trains trees on sites that come and go. The sites are named by their numbers.</summary>
internal sealed record ChangingTrees(BoostTable Table, int[][] Sites, TreeOptions Options)
{
    /// <summary>Returns each site's stride after some sums, or 0 for an absent site.</summary>
    public Func<int, int, int> Strides { get; init; } = (_, _) => 1;

    /// <summary>The strides with which the run continues once it has no further query.</summary>
    public Func<int, int>? LastShift { get; init; }

    /// <summary>The study's columns until the last site has joined.</summary>
    public StudyColumn[] FirstColumns { get; init; } = Table.Columns;

    /// <summary>Whether the seed node and the first site lose their memory after some sums.</summary>
    public Func<int, bool> Restarts { get; init; } = _ => false;

    public Study Study { get; init; } = Table.Study with { Core = [], CellMin = 5 };

    public (TreeModel Model, int Sums, long Values) Train()
    {
        Study study = Study with { Columns = FirstColumns, Pages = new PageStore() };
        BoostComputation Create() => new(new TreeProblem(Options, study), _ => new AnalysisResult("trees"));
        BoostComputation seed = Create(), node = Create();
        ISiteData[] data = [.. Sites.Select(rows => Table.Site(rows))];
        (BoostState state, Func<int, int, int> strides, long values) = (seed.Start(), Strides, 0);
        (Attendee[] cohort, HashSet<string> known) = ([], []);
        while (true)
        {
            Assert.InRange(state.Step, 0, 3000);
            strides = LastShift is not null && seed.Ask(state) is null ? (_, site) => LastShift(site) : strides;
            Attendee[] next =
                [.. Sites.Select((_, site) => new Attendee($"{site}", strides(state.Step, site))).Where(each => each.Stride > 0)];
            string[] names = [.. next.Select(each => each.Site)];
            if (!next.SequenceEqual(cohort))
            {
                var change = new CohortChange(cohort, next, [.. names.Except(known)], [.. known.Except(names)]);
                if (study.Columns != Table.Columns && names.Contains($"{Sites.Length - 1}"))
                {
                    (change, study) = (change with { EarlierColumns = study.Columns }, study with { Columns = Table.Columns });
                    node = Create();
                }

                (seed, cohort) = (Create(), next);
                state = seed.Regroup(state, change)!;
                known.UnionWith(names);
            }

            (seed, data[0]) = Restarts(state.Step) ? (Create(), Table.Site(Sites[0])) : (seed, data[0]);
            if (seed.Ask(state) is not { } query)
            {
                return (seed.Outcome(state).Model, state.Step, values);
            }

            SumLayout layout = seed.Layout(query);
            var total = new long[layout.Length];
            foreach (Attendee site in cohort)
            {
                ISiteData rows = data[site.Site[0] - '0'];
                var sum = new SumWriter(layout) { Stride = layout.IsSampled ? site.Stride : 1 };
                node.Answer(query, rows, sum);
                TensorPrimitives.Add(total, sum.Encode(rows), total);
            }

            (state, values) = (seed.Update(state, new SumReader(layout, total)), values + layout.Length);
        }
    }
}
