using FedActors.Analyses.Features;
using FedActors.Analyses.Fitters.Additive;
using FedActors.Analyses.Fitters.Contests.States;
using static FedActors.Analyses.Fitters.Contests.States.ContestState;

namespace FedActors.Analyses.Fitters.Contests;

/// <summary>What the seed node adds to a linear fit's sums: its penalty, and the stand-ins of absent sites.</summary>
internal sealed class LinearObjective(ContestProblem problem)
{
    private readonly ConcurrentDictionary<(Link Link, bool HasSplines), (double Strength, QuasiNewton Method)> _methods = new();
    private readonly ConcurrentDictionary<string, CrossProducts> _products = new();

    /// <param name="sign">With -1, the absent sites are removed instead.</param>
    public LossPoint AddAbsent(FittingLinear state, PenaltyPath path, LossPoint point, int sign = 1)
    {
        foreach ((StandIn standIn, Absence absence) in (path.StandIns ?? []).Zip(state.Cohort?.Absences ?? []))
        {
            CrossProducts products = _products.GetOrAdd(absence.Products, problem.LoadProducts);
            LossPoint absent = standIn.Evaluate(point.Weights, products, problem.PlanOf(state.Setup).Label, path.Link);
            point = point.Add(absent, sign * absence.Share);
        }

        return point;
    }

    /// <summary>
    /// Lets the stand-ins fade, unless they are exact, as for the squared error, or are all that remains of a class.
    /// </summary>
    public PenaltyPath FadeAbsent(FittingLinear state, PenaltyPath path, double? loss)
    {
        if (path.StandIns is null or [] || loss is null || path.Link == Link.Identity || state.Setup.Survey.Roll!.LacksClass)
        {
            return path;
        }

        PenaltyPath faded = path with { StandIns = Array.ConvertAll(path.StandIns, each => each.Fade(loss.Value)) };
        LossPoint Reweigh(LossPoint point) => AddAbsent(state, faded, AddAbsent(state, path, point, sign: -1));
        return faded with { Fits = Array.ConvertAll(path.Fits, fit => fit with { Best = Reweigh(fit.Best!) }) };
    }

    public QuasiNewton FindMethod(FittingLinear state, PenaltyPath path)
    {
        if (_methods.TryGetValue((path.Link, path.HasSplines), out var known) && known.Strength == path.Strength)
        {
            return known.Method;
        }

        AdditiveBasis basis = problem.LoadBasis(state.Setup.Plan);
        CrossProducts products = problem.LoadProducts(state.Products);
        long[] classes = state.Setup.Survey.Roll?.Classes ?? state.Setup.Labels.Classes;
        double[] shares = [.. classes.Select(rows => (double)rows / classes.Sum())];
        double weight = shares is [] ? 1 : shares.Average(share => share * (1 - share));
        var penalty = new Penalty(basis);
        bool[] unused = basis.FindUnused(path.HasSplines);
        var method = new QuasiNewton(penalty, path.Strength, products.CreateSolver(weight, penalty, path.Strength, unused))
        {
            RoundsMax = products.Dense > 0 ? 30 : 100,
        };
        return (_methods[(path.Link, path.HasSplines)] = (path.Strength, method)).Method;
    }
}
