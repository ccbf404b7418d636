namespace FedActors.Data.Tables;

/// <summary>Derives a schema from the profile of one file, or of all files of a run.</summary>
internal static class SchemaFit
{
    // A numeric label with fewer distinct values than this is probably a rating, grade or year, not a measurement.
    private const int MeasurementsMin = 30;

    /// <summary>Derives the schema from a profile, with numbers scaled to mean 0 and standard deviation 1.</summary>
    /// <param name="profile">The table's profile.</param>
    /// <param name="options">The user's settings: the label, ignored columns and declared levels.</param>
    /// <exception cref="MalformedInputException">The label is missing, or no feature column is left.</exception>
    public static Schema Of(TableProfile profile, TableOptions options)
    {
        if (options.Label is not { } wanted)
        {
            throw new MalformedInputException(profile.Source,
                "the column to predict is not set. Set data.csv.label to one of "
                + $"{Quote.List(profile.Columns.Select(column => column.Name))}.");
        }

        RequireNamed(profile, options);
        ColumnProfile label = Require(profile, wanted);
        SchemaLabel answer = LabelOf(label, profile, options);
        HashSet<string> ignored = [.. options.Ignored.Concat(options.Owners()).Select(Wording.Key)], categories = [.. options.Categorical.Concat(options.Categories.Keys).Select(Wording.Key)];
        var columns = new List<SchemaColumn>();
        var passedOver = new List<(string Name, string Reason)>();
        foreach (ColumnProfile column in profile.Columns.Where(column => column != label))
        {
            string name = Wording.Key(column.Name);
            bool isWanted = categories.Contains(name) || options.Named.Contains(column.Name);
            string? reason = column switch
            {
                _ when ignored.Contains(name) => "it is ignored",

                // No cell is of the stored kind, which is refused below.
                { Present: 0, Doubt: not null, PassedOver: null } => null,
                { Present: 0 } => "it is empty",
                _ when isWanted => null,
                _ => column.PassedOver ?? (column.IsConstant ? "every value is the same" : null),
            };
            if (reason is not null)
            {
                passedOver.Add((column.Name, reason));
                continue;
            }

            columns.Add(ColumnOf(column, profile.Source, ValuesOf(options, column.Name)));
        }

        // A column of consecutive numbers is normally a row index, but use it if there is no other feature.
        if (columns.Count == 0 && profile.Columns.FirstOrDefault(column => column != label && column.Kind == ColumnKind.Number && column.PassedOver is not null) is { } only)
        {
            passedOver.RemoveAll(column => column.Name == only.Name);
            columns.Add(ColumnOf(only, profile.Source, null));
        }

        if (columns.Count == 0)
        {
            throw new MalformedInputException(profile.Source, passedOver.Count == 0 ? "the file has no column except "
                + $"\"{label.Name}\", so there are no features." :
                "no feature column is left, because all were skipped: "
                + $"{string.Join(", ", passedOver.Take(20).Select(column => $"\"{column.Name}\" ({column.Reason})"))}. To use a "
                + "skipped column, list it in data.csv.categorical.");
        }

        return new Schema { Columns = columns, Label = answer, Ignored = [.. passedOver.Select(column => column.Name)], MissingWords = options.MissingWords ?? [] }.Validated(profile.Source);
    }

    /// <summary>
    /// Chooses the scaling of a regression label. Values of moderate magnitude are left unscaled, because ordinary learning
    /// rates work for them. Other values, such as prices around 200,000, are standardised.
    /// </summary>
    /// <param name="deviation">The label's standard deviation; 0 if all values are equal.</param>
    public static SchemaLabel Scaled(SchemaLabel label, double mean, double deviation) =>
        deviation is 0 or (>= 0.1 and <= 10) && Math.Abs(mean) <= 10 ? label with { Mean = 0, Deviation = 1 } : label with { Mean = mean, Deviation = deviation > 0 ? deviation : 1 };

    /// <summary>Checks that every column named in the settings exists.</summary>
    /// <exception cref="MalformedInputException">A named column does not exist.</exception>
    public static void RequireNamed(TableProfile profile, TableOptions options)
    {
        foreach (string name in options.Categorical.Concat(options.Numeric).Concat(options.Recurring)
            .Concat(options.Ignored).Concat(options.Categories.Keys)
            .Concat(new[] { options.Label, options.Key, options.Group }.OfType<string>()))
        {
            Require(profile, name);
        }
    }

    /// <summary>Returns a sentence for each name in <c>data.csv.categorical</c> that is none of these columns.</summary>
    public static IEnumerable<string> ListUnknownAllowed(TableOptions options, string[] columns) =>
        from name in options.Categorical.ExceptBy(columns.Select(Wording.Key), Wording.Key)
        let advice = Wording.FindClosest(name, columns) is { } nearest ? $"The nearest name is \"{nearest}\"" : "Remove it"
        select $"data.csv.categorical lists \"{name}\", but there is no such column. {advice}";

    /// <summary>Returns the column with the given name, ignoring differences in spelling.</summary>
    /// <exception cref="MalformedInputException">There is no such column. The message lists the existing columns.</exception>
    public static ColumnProfile Require(TableProfile profile, string name)
    {
        if (profile.Find(name) is { } column)
        {
            return column;
        }

        bool isUnnamed = profile.Columns.Index().All(known => known.Item.Name == $"c{known.Index + 1}");
        string near = Wording.Nearest(name, profile.Columns.Select(known => known.Name)) is { } nearest
            ? $" Did you mean \"{nearest}\"?" : "";
        throw new MalformedInputException(profile.Source, isUnnamed
            ? $"there is no column \"{name}\": the file seems to have no header line, so its columns are called c1 to "
                + $"c{profile.Columns.Count}. Use these names, or set data.csv.header = true if its first line contains column "
                + "names."
            : $"there is no column \"{name}\"; the file has {Quote.List(profile.Columns.Select(known => known.Name))}.{near}"
                + profile.EncodingHint);
    }

    /// <summary>Returns the levels that the settings declare for a column, or null.</summary>
    public static IReadOnlyList<string>? ValuesOf(TableOptions options, string name) =>
        options.Categories.FirstOrDefault(declared => Wording.Key(declared.Key) == Wording.Key(name)).Value;

    private static SchemaColumn ColumnOf(ColumnProfile column, string source, IReadOnlyList<string>? declared)
    {
        if (column.Doubt is { } doubt)
        {
            throw new MalformedInputException(source, $"column \"{column.Name}\": {doubt}");
        }

        if (column.Kind is ColumnKind.Number or ColumnKind.Date)
        {
            double deviation = Math.Sqrt(column.Squares / column.Present);
            return new SchemaColumn(column.Name, column.Kind) { Mean = column.Mean, Deviation = deviation > 0 ? deviation : 1, FillNumber = column.Mean, Unit = column.Unit };
        }

        IReadOnlyList<string> values = declared ?? [.. column.Categories.Select(category => category.Value)];
        string? other = null;
        if (declared is null && column.LongList is not null)
        {
            string[] frequent = FrequentLevels.Choose(column, cellMin: 1);
            (values, other) = FrequentLevels.Merge(frequent, [frequent]);
        }

        if (values.Count == 0)
        {
            throw new MalformedInputException(source, $"column \"{column.Name}\": {column.PassedOver}, which is too many for a "
                + "category. List the column in data.ignored, or set it as data.csv.key.");
        }

        string? most = column.UsualCategory;
        return new SchemaColumn(column.Name, column.Kind == ColumnKind.YesNo && values.Count == 2 ? ColumnKind.YesNo : ColumnKind.Category)
        {
            Categories = values, OtherCategory = other,
            FillCategory = values.FirstOrDefault(value => most is not null && CategoryKey.Of(value) == CategoryKey.Of(most)) ?? values[0],
        };
    }

    /// <summary>
    /// Throws if the class label is a continuous measurement. A price, for example, would give a separate class for nearly
    /// every row.
    /// </summary>
    /// <param name="options">The user's settings for the file.</param>
    /// <exception cref="MalformedInputException">
    /// The label looks like a measurement and is not declared as a category.
    /// </exception>
    public static void RequireClasses(TableProfile profile, ColumnProfile label, TableOptions options)
    {
        bool isSaid = options.Categorical.Append("").Concat(options.Categories.Keys).Any(name => Wording.Key(name) == Wording.Key(label.Name));
        if (!isSaid && label.Present > 0 && label.Categories.Count == 0)
        {
            throw new MalformedInputException(profile.Source, $"column \"{label.Name}\": {label.PassedOver}, which is too many "
                + "for a class label. Set data.csv.regression = true if it is a number to predict.");
        }

        if (!isSaid && label.Categories.Count > MeasurementsMin && label.Categories.Count * 10L > label.Present && label.HasNumbersOnly)
        {
            throw new MalformedInputException(profile.Source,
                $"the label column \"{label.Name}\" has {label.Categories.Count} distinct values in {label.Present} rows, so it "
                + "may be a measurement. Set data.csv.regression = true and model.kind = linear to predict a number, or list "
                + "the column in data.csv.categorical if the values are classes.");
        }
    }

    private static SchemaLabel LabelOf(ColumnProfile label, TableProfile profile, TableOptions options)
    {
        if (label.Doubt is { } doubt)
        {
            throw new MalformedInputException(profile.Source, $"column \"{label.Name}\": {doubt}");
        }

        if (options.IsRegression)
        {
            return label.Kind is ColumnKind.Number ? Scaled(new SchemaLabel(label.Name), label.Mean, Math.Sqrt(label.Squares / Math.Max(1, label.Present)))
                : throw new MalformedInputException(profile.Source,
                    $"column \"{label.Name}\" is not numeric, but data.csv.regression = true predicts a number. Set it to false "
                    + "to predict a class.");
        }

        RequireClasses(profile, label, options);
        IReadOnlyList<string> classes = ValuesOf(options, label.Name) ?? [.. label.Categories.Select(category => category.Value)];
        if (classes.Count == 1)
        {
            string empty = label.Missing > 0 && Wording.YesOrNo(classes[0]) == true ? $"If an empty cell means no, set data.csv.spellings = {{ \"{label.Name}\" {{ \"\" = no }} }}. " : "";
            throw new MalformedInputException(profile.Source,
                $"column \"{label.Name}\" has 1 class; two or more are needed. {empty}Specify another column in data.csv.label, "
                + "or set data.csv.regression = true if it is a number.");
        }

        return classes.Count > 0 ? new SchemaLabel(label.Name) { Classes = classes, IsYesNo = label.Kind == ColumnKind.YesNo && classes.Count == 2 }
            : throw new MalformedInputException(profile.Source, label.PassedOver is { } why
                ? $"column \"{label.Name}\": {why}, which is too many for a class label. Set data.csv.regression = true if it "
                    + "is a number to predict."
                : $"column \"{label.Name}\" is empty, so there is nothing to learn. Set data.csv.label to the column with the "
                    + "known outcomes.");
    }
}
