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
            point = point.Add(standIn.Evaluate(point.Weights, products), sign * absence.Share);
        }

        return point;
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
