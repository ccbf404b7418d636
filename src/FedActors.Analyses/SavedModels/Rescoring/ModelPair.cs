using FedActors.Analyses.SavedModels.Inference;

namespace FedActors.Analyses.SavedModels.Rescoring;

/// <summary>
/// Puts a new and an earlier model into one <see cref="ScoredModel"/>. The sites code their tables once, by the levels of both.
/// </summary>
internal static class ModelPair
{
    /// <exception cref="AnalysisException">The models cannot be applied to the same rows.</exception>
    public static ScoredModel Join(SavedModel newer, SavedModel earlier)
    {
        (ScoredModel first, ScoredModel second) = (Read(newer), Read(earlier));
        if ((first.Fit.Kind, Wording.Key(first.Label!)) != (second.Fit.Kind, Wording.Key(second.Label!)))
        {
            throw new AnalysisException("the two models are of different kinds, or predict different columns");
        }

        IEnumerable<StudyColumn> columns = first.Columns.Concat(second.Columns)
            .GroupBy(column => Wording.Key(column.Name), (_, same) => same.Aggregate(Unite));
        return first with { Columns = [.. columns], Model = JsonElement.Parse("{}"), Pair = [first, second] };
    }

    /// <summary>Returns rows that are coded by the columns of a pair, as one of its models reads them.</summary>
    public static SiteData Recode(ISiteData data, Study pair, ScoredModel model)
    {
        Dictionary<string, double[]> values = model.Columns.ToDictionary(
            own => own.Name, own => Recode(data.ArrayOf(pair.Column(own.Name).Name), pair.Column(own.Name), own));

        // A prediction does not depend on a class, and no row may lack a label.
        if (model.Columns.First(column => column.Name == model.Label).Levels is not null)
        {
            values[model.Label!] = Array.ConvertAll(values[model.Label!], label => double.IsNaN(label) ? 0 : label);
        }

        values[Study.GroupColumn] = data.ArrayOf(Study.GroupColumn);
        values[Study.SeriesColumn] = data.ArrayOf(Study.SeriesColumn);
        return new SiteData(data.Rows, values)
        {
            Site = data.Site, CellMin = data.CellMin, IsMasked = data.IsMasked, Times = data.Times, Sides = data.Sides,
            Texts = model.Columns.Where(own => data.TextsOf(pair.Column(own.Name).Name) is not null)
                .ToDictionary(own => own.Name, own => data.TextsOf(pair.Column(own.Name).Name)!),
        };
    }

    /// <summary>Returns the place of each of the pair's levels among a model's own, or -1.</summary>
    public static int[] MatchLevels(StudyColumn ofPair, StudyColumn own)
    {
        var index = new CategoryIndex(own.Levels!);
        int other = own.OtherLevel is { } level ? index.Of(level) : -1;
        return [.. ofPair.Levels!.Select(index.Of).Select(place => place < 0 ? other : place)];
    }

    private static ScoredModel Read(SavedModel saved) => (ScoredModel.Read(saved) ?? NetworkScoring.Read(saved)) switch
    {
        { Label: not null } model => model,
        _ => throw new AnalysisException($"{saved.Path} is no built-in model with the pooled scales of its columns"),
    };

    private static StudyColumn Unite(StudyColumn newer, StudyColumn earlier)
    {
        if (newer.Levels is null || earlier.Levels is null)
        {
            return newer;
        }

        var index = new CategoryIndex(newer.Levels);
        return newer with
        {
            Levels = [.. newer.Levels, .. earlier.Levels.Where(level => index.Of(level) < 0)],
            OtherLevel = newer.OtherLevel ?? earlier.OtherLevel,
        };
    }

    private static double[] Recode(double[] values, StudyColumn ofPair, StudyColumn own)
    {
        // Only a column that was empty for the earlier model can have had another kind.
        if ((ofPair.Levels is null, ofPair.IsDate) != (own.Levels is null, own.IsDate))
        {
            return Array.ConvertAll(values, _ => double.NaN);
        }

        if (own.Levels is null)
        {
            return values;
        }

        double[] places = Array.ConvertAll(MatchLevels(ofPair, own), place => place < 0 ? double.NaN : place);
        return Array.ConvertAll(values, level => double.IsNaN(level) ? level : places[(int)level]);
    }
}
