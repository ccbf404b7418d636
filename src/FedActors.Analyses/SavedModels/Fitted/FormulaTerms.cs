using FedActors.Analyses.SavedModels.FormulaModels;
using FedActors.Analyses.StatisticalMethods.Formulas;

namespace FedActors.Analyses.SavedModels.Fitted;

/// <summary>The linear predictor of a formula, in float64.</summary>
internal sealed class FormulaTerms(FittedModel model, FormulaFeatures columns) : IModelPart
{
    private readonly Design _design = model.Design;
    private readonly ModelFrame _frame = model.Frame;

    public string ExplanationNote => "they compare the row with the reference levels, and each term with its mean if the model "
        + "records it, or else with 0"
        + (_frame.Variables.Concat(_frame.Offsets).Any(each => each.Inputs.Count > 1)
            ? "; an expression's columns get equal parts of it, which are not exact SHAP values"
            : "");

    /// <summary>The reference value of each factor that is a term on its own.</summary>
    private Dictionary<DesignFactor, double> Centres => field ??= _design.Columns.Zip(_design.Coding.Centres)
        .Where(each => each.First.Factors.Count == 1).ToDictionary(each => each.First.Factors[0], each => each.Second);

    public double[] ComputeMargins(InputBlock rows) => Array.ConvertAll(
        _design.LinearPredictor(columns.Compute(rows), model.Coefficients),
        margin => double.IsFinite(margin) ? margin : double.NaN);

    public void AddContributions(InputBlock rows, int row, double[][] sums)
    {
        SiteData data = columns.Compute(rows);
        foreach (Variable offset in _frame.Offsets)
        {
            Divide(offset.Values(data)[row], offset, sums[0]);
        }

        foreach ((int at, DesignColumn term) in _design.Columns.Index())
        {
            (double Usual, double Own)[] factors = [.. term.Factors.Select(factor => ReadFactor(factor, data, row))];
            double usual = factors.Aggregate(1.0, (product, factor) => product * factor.Usual);
            sums[0][^1] += model.Coefficients[at] * (usual - _design.Coding.Centres[at]);
            foreach ((int place, DesignFactor factor) in term.Factors.Index())
            {
                Divide(model.Coefficients[at] * ShareProduct(factors, place), _frame.Variables[factor.Variable], sums[0]);
            }
        }
    }

    public string Export(OnnxGraph graph, string[] features)
    {
        var compiler = new ExpressionOnnx(graph, _frame.Study, columns.Sources.Zip(features).ToDictionary());
        string[][] values = [.. _frame.Variables.Select(compiler.Add)];
        string ExportFactor(DesignFactor factor)
        {
            if (factor.Level is not { } own)
            {
                return values[factor.Variable][factor.Part];
            }

            // A level that did not occur in the fit has no prediction.
            double[] flags = [.. Enumerable.Repeat(double.NaN, _frame.Variables[factor.Variable].Levels!.Count + 1)];
            Array.ForEach(_design.Coding.Levels[factor.Variable], level => flags[level] = level == own ? 1 : 0);
            return graph.LookUp(flags, values[factor.Variable][0]);
        }

        List<string> terms = [.. _frame.Offsets.Select(offset => compiler.Add(offset)[0])];
        foreach ((int at, DesignColumn term) in _design.Columns.Index())
        {
            string product =
                term.Factors.Aggregate(graph.Number(1), (left, each) => graph.Apply("Mul", left, ExportFactor(each)));
            terms.Add(graph.Apply("Mul", graph.Apply("Sub", product, _design.Coding.Centres[at]), model.Coefficients[at]));
        }

        return graph.Sum(terms);
    }

    /// <summary>
    /// Returns a factor's Shapley value in a product: its change, times the mean of the other factors' product on the straight
    /// line from the usual values to the row's (Owen, 1972).
    /// </summary>
    private static double ShareProduct((double Usual, double Own)[] factors, int place)
    {
        double[] polynomial = [factors[place].Own - factors[place].Usual];
        foreach ((double usual, double own) in factors.Where((_, at) => at != place))
        {
            polynomial =
                [.. polynomial.Append(0).Zip(polynomial.Prepend(0), (same, lower) => (same * usual) + (lower * (own - usual)))];
        }

        return polynomial.Select((coefficient, power) => coefficient / (power + 1)).Sum();
    }

    private (double Usual, double Own) ReadFactor(DesignFactor factor, SiteData data, int row)
    {
        double value = _frame.Variables[factor.Variable].Values(data, factor.Part)[row];
        if (factor.Level is not { } level)
        {
            return (Centres.GetValueOrDefault(factor), value);
        }

        return (level == _design.Coding.Levels[factor.Variable][0] ? 1 : 0, level == value ? 1 : 0);
    }

    private void Divide(double contribution, Variable variable, double[] sums)
    {
        foreach (StudyColumn input in variable.Inputs)
        {
            sums[Array.IndexOf(columns.Sources, input.Name)] += contribution / variable.Inputs.Count;
        }
    }
}
