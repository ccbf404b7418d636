using System.Numerics.Tensors;
using FedActors.Analyses.Fitters.Additive;
using FedActors.Analyses.Fitters.Contests.States;
using FedActors.Analyses.Numerics;

namespace FedActors.Analyses.Fitters.Contests;

/// <summary>A linear model's loss and gradient on a fold's training rows, and its measure on the validation rows.</summary>
internal sealed class LinearSums(ContestProblem problem)
{
    private const string Losses = "losses", Gradient = "gradient", Curvature = "curvature";

    // For fewer products of a term and an output, another thread saves no time.
    private const long ProductsPerThread = 1 << 21;

    /// <summary>The final fit takes few rounds and decides the model, so only the folds are sampled.</summary>
    public SumLayout Layout(ContestQuery query) => query.Models!.Index().Aggregate(
        new SumLayout { HasHistograms = true, IsSampled = !problem.HasFixedSites && query.Models![0].Fold != ContestRows.NoFold },
        (all, fit) => all.Part($"{fit.Index}", Layout(fit.Item, problem.BasisOf(query))));

    /// <summary>Returns null unless the table is short. A newcomer's rows are counted before it sends a gradient.</summary>
    public GradientPacking? ChoosePacking(ContestSetup setup, PenaltyPath path)
    {
        long rows = setup.Survey.Roll?.Rows ?? setup.Labels.Rows;
        return problem.PlanCosts(problem.PlanOf(setup), rows).IsShort ? GradientPacking.Choose(rows, path.HasSplines) : null;
    }

    public void Answer(FoldModel[] fits, ContestRows rows, int stride, SumWriter sum)
    {
        Dictionary<int, FoldRows> folds = fits.Select(fit => fit.Fold).Distinct()
            .ToDictionary(fold => fold, fold => DrawRows(rows, fold, stride));
        (int width, int outputs, int count) = (rows.Basis.Width, rows.Basis.Plan.Label.Outputs, rows.Planned.Count);
        Memory<long>[] ofFits =
            [.. fits.Select((fit, at) => fit.Packing is null ? sum.Part($"{at}").Memory(Gradient) : new long[outputs * width])];
        Memory<long>[] gradients =
            [.. from all in ofFits from output in Enumerable.Range(0, outputs) select all.Slice(output * width, width)];
        var weights = new WeightBatch(width, Array.ConvertAll(fits, fit => fit.Model.Weights));
        if (weights.Outputs != gradients.Length)
        {
            throw new DisclosureException("the query's models do not fit its plan");
        }

        long products = (long)count * gradients.Length * rows.Basis.Plan.Features.Count;
        (RowUse[][] uses, Lock gate) = (Array.ConvertAll(fits, fit => folds[fit.Fold].Uses), new());
        LinearPass[] passes = [.. Enumerable.Range(0, (int)Math.Clamp(products / ProductsPerThread, 1, rows.Data.Threads.Width))
            .Select(_ => new LinearPass(fits, uses, rows, weights, new GradientBatch(gradients, width, gate)))];
        int Start(int pass) => (int)((long)count * pass / passes.Length);
        rows.Data.Threads.Run(passes.Length, pass => passes[pass].Run(Start(pass), Start(pass + 1)));
        foreach ((int at, FoldModel fit) in fits.Index())
        {
            Write(passes, at, folds[fit.Fold], sum.Part($"{at}"));
            Scale(ofFits[at].Span, folds[fit.Fold].TrainingWeight);
            fit.Packing?.Pack(rows.Basis, ofFits[at].Span, sum.Part($"{at}").Integers(Gradient));
        }
    }

    /// <param name="at">The model's place in the query.</param>
    public LossPoint Read(ContestSetup setup, PenaltyPath path, int at, float[] weights, SumReader total)
    {
        SumReader own = total.Part($"{at}");
        double[] losses = own.Values(Losses);
        long[] sums =
            ChoosePacking(setup, path)?.Unpack(problem.LoadBasis(setup.Plan), own.Span(Gradient)) ?? own.Integers(Gradient);
        float[] gradient = Array.ConvertAll(sums, sum => (float)(sum / LinearPass.Unit / SparseRows.One));
        return new LossPoint(weights, losses[0], gradient, losses[1])
        {
            Curvature = problem.HasFixedSites ? null
                : Array.ConvertAll(own.Integers(Curvature), sum => (float)(sum / LinearPass.Unit)),
        };
    }

    private SumLayout Layout(FoldModel fit, AdditiveBasis basis)
    {
        SumLayout layout = new SumLayout().Exact(SumTopic.ValidationLosses, Losses, 2)
            .Fixed(SumTopic.Gradients, Gradient, fit.Packing?.CountValues(basis) ?? fit.Model.Weights.Length);
        return problem.HasFixedSites ? layout : layout.Fixed(SumTopic.Gradients, Curvature, fit.Model.BaseMargins.Length);
    }

    private static void Scale(Span<long> sums, double weight)
    {
        foreach (ref long sum in sums)
        {
            sum += (long)(sum * (weight - 1));
        }
    }

    private static FoldRows DrawRows(ContestRows rows, int fold, int stride)
    {
        var uses = new RowUse[rows.Planned.Count];
        double Mark(int[] all, RowUse use)
        {
            int[] sample = rows.Sample(all, fold, stride);
            Array.ForEach(sample, row => uses[row] = use);
            return sample is [] ? 1 : (double)all.Length / sample.Length;
        }

        return new(uses, Mark(rows.Divide(fold).Training, RowUse.Training), Mark(rows.SelectValidation(fold), RowUse.Validation));
    }

    private void Write(LinearPass[] passes, int fit, FoldRows rows, SumWriter sum)
    {
        Span<double> losses = sum.Values(Losses);
        losses[0] = rows.TrainingWeight * OrderlessSum.Total(passes.Select(pass => pass.Training[fit]));
        losses[1] = rows.ValidationWeight * OrderlessSum.Total(passes.Select(pass => pass.Validation[fit]));
        Span<long> curvature = problem.HasFixedSites ? [] : sum.Integers(Curvature);
        foreach (LinearPass pass in passes)
        {
            TensorPrimitives.Add(curvature, pass.Curvature.AsSpan(fit * curvature.Length, curvature.Length), curvature);
        }

        Scale(curvature, rows.TrainingWeight);
    }

    /// <summary>A fold's rows. The weights scale a straggler's sample up to all its rows.</summary>
    private sealed record FoldRows(RowUse[] Uses, double TrainingWeight, double ValidationWeight);
}
