using System.Text.Json;
using System.Text.Json.Nodes;
using FedActors.Analyses.SavedModels.FormulaModels;
using FedActors.Analyses.StatisticalMethods.Formulas;

namespace FedActors.Analyses.SiteModels;

/// <summary>
/// Restricts a formula with the term <c>site</c> to one site, so that its file does not rank the others. That site becomes the
/// only level, and its effects move into the remaining coefficients.
/// </summary>
internal static class SiteEffects
{
    /// <summary>Returns the model unchanged if it has no effect of this site, or no other term can absorb one.</summary>
    public static FittedModel KeepOnly(FittedModel model, string site, IReadOnlyList<string> sites)
    {
        int variable = model.Frame.Variables.ToList().FindIndex(each =>
            StudyNeeds.IsSite(each.Column.Name) && each.Levels is { } names && names.Contains(site) && names.All(sites.Contains));
        if (variable < 0)
        {
            return model;
        }

        var own = new DesignFactor(variable, model.Frame.Variables[variable].Levels!.ToList().IndexOf(site));
        int[][] levels = [.. model.Design.Coding.Levels];
        levels[variable] = [own.Level!.Value];
        List<DesignColumn> columns = Design.ColumnsOf(model.Frame, levels);
        bool isFitted = model.Design.Coding.Levels[variable].Contains(own.Level.Value);
        return isFitted && columns is not [] ? Fold(model, own, levels, columns) : model;
    }

    private static FittedModel Fold(FittedModel model, DesignFactor own, int[][] levels, List<DesignColumn> columns)
    {
        int Find(IEnumerable<DesignFactor> factors) =>
            columns.FindIndex(column => column.Factors.Except([own]).ToHashSet().SetEquals(factors.Except([own])));

        double[] slopes = new double[columns.Count], centres = new double[columns.Count];
        double constant = 0;
        foreach ((int at, DesignColumn column) in model.Design.Columns.Index())
        {
            constant -= model.Coefficients[at] * model.Design.Coding.Centres[at];
            if (column.Factors.Any(factor => factor.Variable == own.Variable && factor != own))
            {
                continue;
            }

            if (column.Factors.All(factor => factor == own))
            {
                constant += model.Coefficients[at];
                continue;
            }

            int place = Find(column.Factors);
            if (place < 0)
            {
                return model;
            }

            slopes[place] += model.Coefficients[at];
            centres[place] += column.Factors.Contains(own) ? 0 : model.Design.Coding.Centres[at];
        }

        double[] coefficients = [.. slopes];
        double rest = constant + slopes.Zip(centres, (slope, centre) => slope * centre).Sum();
        if (Find([]) is >= 0 and var intercept)
        {
            (slopes[intercept], coefficients[intercept], rest) = (constant, rest, 0);
        }

        if (model.Cox is null && rest != 0)
        {
            return model;
        }

        AnalysisResult result = model.Result with
        {
            Model = Rewrite(model, new FittedCoefficients(new Coding(levels, centres), coefficients), rest),
            References = new Design(model.Frame, new Coding(levels, centres)).References,
            Terms = [.. columns.Zip(slopes, (column, slope) => new TermEstimate(column.Name, slope, StandardError: null)
            {
                Label = column.Label, Note = model.Result.Terms!.FirstOrDefault(term => term.Name == column.Name)?.Note,
            })],
        };
        return new FittedModel(model.Note with { Result = result }, model.Card.RunId, model.Schema.MissingWords);
    }

    /// <param name="logHazard">The site's effect in a Cox model, which has a baseline instead of an intercept.</param>
    private static JsonElement Rewrite(FittedModel model, FittedCoefficients fitted, double logHazard)
    {
        JsonObject json = JsonObject.Create(model.Result.Model!.Value)!;
        foreach ((string key, JsonNode? value) in
            JsonSerializer.SerializeToNode(fitted, ResultJson.Default.FittedCoefficients)!.AsObject())
        {
            json[key] = value!.DeepClone();
        }

        foreach (JsonNode? step in json["baseline"]?.AsArray() ?? [])
        {
            step!["logHazard"] = (double)step["logHazard"]! + logHazard;
        }

        return JsonElement.Parse(json.ToJsonString());
    }
}
