using FedActors.Analyses.Pooling;

namespace FedActors.Computations.Agreement;

/// <summary>
/// Merges the sites' table descriptions into one schema. Columns, classes and levels are matched by name, ignoring differences
/// in spelling. Ambiguous cases are rejected with the names of the sites involved.
/// </summary>
/// <param name="sites">The sites' names and tables, ordered by site number; at least one.</param>
/// <param name="written">
/// The schema from the run file, which takes precedence over the sites' descriptions; null if there is none.
/// </param>
internal sealed class SchemaMerge(IReadOnlyList<(string Site, SiteTable Table)> sites, Schema? written = null)
{
    private const int RowsMagnitudeMax = 28, PercentMagnitude = 7;

    private const int ConflictsShown = 10;

    private readonly List<string> _notes = [];
    private Finding[] _findings = [];

    // The name of the setting that maps a site's spellings to the common ones, for use in messages.
    private readonly string _spellings = sites.Any(each => each.Table.Picture is not null) ? "data.pictures.spellings" : "data.csv.spellings";

    /// <summary>The highest disclosure threshold of the sites.</summary>
    public int CellMin => sites.Max(each => each.Table.CellMin ?? DataSetRules.CellMinDefault);

    public ColumnNotes OnColumns { get; } = new();

    private long RowsUnit => 1L << Math.Clamp(sites.Max(each => each.Table.RowsMagnitude), 0, RowsMagnitudeMax);

    /// <summary>Returns the merged schema, without means and standard deviations.</summary>
    /// <exception cref="AgreementException">The tables are incompatible.</exception>
    public SchemaDraft Run()
    {
        if (sites.Any(each => each.Table.Picture is not null))
        {
            return Pictures();
        }

        SchemaLabel label = written?.Label is { } said && (said.IsClass || sites.All(each => each.Table.Classes is null))
            ? said with { IsYesNo = said.IsYesNo || Wording.AreYesNo(said.Classes), Deviation = said.IsClass ? 1 : Math.Pow(2, sites.Max(each => each.Table.Magnitude)) }
            : Label();
        if (written is { IsPart: false })
        {
            return Draft([.. written.Columns.Select(column => column.HasCategories ? column : column with { Mean = 0, Deviation = Math.Pow(2, MagnitudeOf(column.Name)) })], label, written.Ignored);
        }

        var columns = new List<SchemaColumn>();
        var ignored = new List<string>();
        Group[] groups = [.. Groups()];
        RefuseMisspelled(groups);
        RefuseConflicts(groups.Where(group => ReasonAgainst(group) is null));
        foreach (Group group in groups)
        {
            if (ReasonAgainst(group) is { } reason)
            {
                bool isOfUse = group.Filled.Any(found => found.Column is { PassedOver: null, IsStamp: false, Words: not [] });
                OnColumns.Skip(isOfUse ? ColumnTopic.Lost : ColumnTopic.Unused, group.Name, reason);
                ignored.Add(group.Name);
                continue;
            }

            SchemaColumn column = Column(group);
            if (SiteColumn.Shorten(column.Categories, [.. group.Found.Select(found => found.Column)]) is var (levels, other))
            {
                column = column with { Kind = ColumnKind.Category, Categories = levels, OtherCategory = other };
            }

            columns.Add(column.HasCategories ? column : column with { Deviation = Math.Pow(2, group.Found.Max(found => found.Column.Magnitude + (column.Unit == SchemaColumn.Percent && found.Column.IsPercent ? PercentMagnitude : 0))) });
        }

        string[] shared = [.. groups.Where(group => group.Found.Count == sites.Count).Select(group => group.Name)];
        if (columns.Count == 0 && shared.Length > 0)
        {
            throw new AgreementException(
                $"no feature column is left to predict \"{label.Name}\". Every column that all sites have was excluded: "
                + $"{OnColumns.DescribeColumns(shared)}. `fedactors data show FILE` shows how each column is read.");
        }

        if (columns.Count == 0)
        {
            throw new AgreementException(
                $"the sites have no column in common except \"{label.Name}\": "
                + $"{Listed(sites.Select(each => (One(each.Site), each.Table.Columns.Select(column => column.Name))))}. Use the "
                + "same column names, or map them with data.csv.spellings.");
        }

        return Draft(columns, label, ignored);
    }

    /// <summary>
    /// Returns the columns that all sites describe, without the feature selection and scaling that training needs.
    /// </summary>
    /// <param name="notes">Receives the warnings that are not in <see cref="OnColumns"/>.</param>
    /// <exception cref="AgreementException">The sites disagree on the kind or unit of a column.</exception>
    public IReadOnlyList<SchemaColumn> Columns(List<string> notes)
    {
        Group[] groups = [.. Groups().Where(group => group.Found.Count == sites.Count)];
        RefuseConflicts(groups);
        SchemaColumn[] columns = [.. groups.Select(Column)];
        notes.AddRange(_notes);
        return columns;
    }

    /// <summary>Returns the columns of all sites that cannot be merged.</summary>
    public IEnumerable<ColumnConflict> ListConflicts() => ListConflicts(Groups().Where(group => ReasonAgainst(group) is null));

    private List<ColumnConflict> ListConflicts(IEnumerable<Group> groups)
    {
        List<ColumnConflict> conflicts = [];
        var trial = new SchemaMerge(sites, written);
        foreach (Group group in groups)
        {
            try
            {
                _ = trial.Column(group);
            }
            catch (AgreementException error)
            {
                conflicts.Add(new(group.Name, error.Message));
            }
        }

        return conflicts;
    }

    /// <summary>Names all such columns at once, because each correction can cost a site a day.</summary>
    private void RefuseConflicts(IEnumerable<Group> groups)
    {
        if (ListConflicts(groups).Select(conflict => conflict.Message).Distinct().ToArray() is [_, ..] messages)
        {
            string more = messages.Length > ConflictsShown ? $" {messages.Length - ConflictsShown} more columns differ." : "";
            throw new AgreementException(string.Join(" Also, ", messages.Take(ConflictsShown)) + more);
        }
    }

    /// <summary>Merges image descriptions. The sites must agree on the classes and the image size.</summary>
    private SchemaDraft Pictures()
    {
        // A stated shape has the sites convert their images.
        if (written is { Picture: not null })
        {
            return AddNotes(new(written, RowsUnit));
        }

        // A site with grey images follows those that have stated one channel.
        bool isGreyStated = sites.Any(each => each.Table.Picture is [1, ..]);
        PictureShape? ShapeOf(SiteTable table) => PictureShape.Of(table.Picture) is { } own && isGreyStated && table.IsGrey
            ? own with { Channels = 1 } : PictureShape.Of(table.Picture);
        IGrouping<PictureShape?, (string Site, SiteTable Table)>[] alike = [.. sites.GroupBy(each => ShapeOf(each.Table))];
        return alike is [{ Key: { } shape }]
            ? AddNotes(new(new Schema { Columns = [], Picture = shape, Label = written?.Label ?? Label() }, RowsUnit))
            : throw new AgreementException(
                "the sites' examples differ in shape: "
                + $"{string.Join("; ", alike.Select(same => $"{Have(same.Select(each => each.Site))} {(same.Key is null ? "a table" : $"images of {same.Key} (channels, height, width)")}"))}. "
                + "Use the same data.pictures.size and data.pictures.grey at all sites.");
    }

    private SchemaDraft Draft(IReadOnlyList<SchemaColumn> columns, SchemaLabel label, IReadOnlyList<string> ignored) =>
        AddNotes(new(
            new Schema { Columns = columns, Label = label, Ignored = ignored, MissingWords = MissingWordsOf(columns, label) },
            RowsUnit));

    private SchemaDraft AddNotes(SchemaDraft draft) => draft with
    {
        Notes = [.. _notes, .. OnColumns.ListWarnings(), .. OnColumns.ListRemarks()], Remarks = OnColumns.ListRemarks(),
        Findings = _findings,
    };

    private IReadOnlyList<string> MissingWordsOf(IReadOnlyList<SchemaColumn> columns, SchemaLabel label) =>
        written is { MissingWords: { Count: > 0 } said } ? said : MissingUnion.Of(
            sites, columns.SelectMany(column => column.Categories).Concat(label.Classes), OnColumns.OtherRemarks);

    private int MagnitudeOf(string column) => sites
        .SelectMany(each => each.Table.Columns).Where(own => Wording.Key(own.Name) == Wording.Key(column)).Select(own => own.Magnitude).DefaultIfEmpty(0).Max();

    private SchemaLabel Label()
    {
        string name = MostUsual(sites.Select(each => each.Table.Label));
        if (sites.Select(each => each.Table.Classes is null).Distinct().Count() > 1)
        {
            (string Site, SiteTable)[] values = [.. sites.Where(each => each.Table.Classes is null)];
            throw new AgreementException(
                $"{Names(values)} {(values.Length > 1 ? "predict" : "predicts")} a number (data.csv.regression = true) and "
                + $"{Names(sites.Except(values))} a class. Use the same data.csv.regression at all sites.");
        }

        if (sites[0].Table.Classes is null)
        {
            return new SchemaLabel(name) { Deviation = Math.Pow(2, sites.Max(each => each.Table.Magnitude)) };
        }

        IReadOnlyList<string> classes = United(sites.Select(each => each.Table.Classes!), out bool isYesNo);
        SiteColumn Describe(SiteTable table) =>
            new(name, ColumnKind.Category) { Words = table.Classes, NeedsAllowance = table.WithholdsClasses };
        var withheld = new WithheldValues([.. sites.Select(each => (each.Site, Describe(each.Table)))]);
        withheld.RequireAny(name, "data.schema");
        RefuseStrangers(name, classes, isYesNo);
        if (withheld.Exist)
        {
            OnColumns.Add(ColumnTopic.Assumed, name, withheld.Remark);
            return new SchemaLabel(name) { Classes = WithheldValues.AddOther(classes).Levels };
        }

        NoteMissing(name, classes);
        var rare = new RareClasses(name, CellMin, $"data.schema = {{ label = {Quoted(name)}, classes = [...] }}");
        if (classes.Count == 1 && sites.Any(each => each.Table.HasRareClass))
        {
            classes = rare.AddOtherAnswer(classes, _notes) is [_, _] answers
                ? answers
                : throw new AgreementException(rare.DescribeLostOutcome(classes)) { IsOfSettings = true };
            isYesNo = Wording.AreYesNo(classes);
        }

        if (classes.Count < 2)
        {
            throw new AgreementException($"{rare.DescribeTooFew(classes)} Alternatively, choose another column with "
                + "data.label, or raise run.members-min to wait for more sites.");
        }

        // The rare class of a site that names fewer classes may be one that another site names.
        if (sites.Any(each => each.Table.HasRareClass && each.Table.Classes!.Count >= classes.Count))
        {
            _findings = [rare.ReportLeftOut()];
            _notes.Add(_findings[0].Describe().TrimEnd('.'));
        }

        return new SchemaLabel(name) { Classes = classes, IsYesNo = isYesNo };
    }

    /// <summary>
    /// Adds a note if a site has fewer classes than the others. The site may have no rows of the missing classes, or may
    /// combine classes that other sites distinguish; only the user can tell which.
    /// </summary>
    private void NoteMissing(string name, IReadOnlyList<string> classes)
    {
        (IReadOnlyList<string>, IEnumerable<string>)[] fewer = [.. sites
            .Select(each => (each.Site, Words: each.Table.Classes!.DistinctBy(CategoryKey.Of).ToArray())).Where(each => each.Words.Length > 0 && each.Words.Length < classes.Count)
            .Select(each => (One(each.Site), (IEnumerable<string>)each.Words))];
        if (fewer.Length > 0 && classes.Count > 2)
        {
            OnColumns.OtherRemarks.Add(
                $"not every site has all {classes.Count} classes of \"{name}\": "
                + $"{Listed(fewer)}{(fewer.Length > 5 ? $"; and {fewer.Length - 5} more" : "")}. If one site's class covers "
                + $"several classes at other sites, align the classes with {_spellings}");
        }
    }

    /// <summary>
    /// Rejects classes that are probably the same under different names: groups of sites with no class in common, or one class
    /// name that appears to replace another.
    /// </summary>
    private void RefuseStrangers(string name, IReadOnlyList<string> classes, bool isYesNo)
    {
        AgreementException Refusal(string message) => new(message) { DistinctLabel = new(name) { Classes = classes } };
        IReadOnlyList<CategoryClusters> clusters = isYesNo ? [] : CategoryClusters.Of(sites.Select(each => (each.Site, each.Table.Classes!)));
        if (clusters.Count > 1)
        {
            throw Refusal(
                $"the sites have no class of \"{name}\" in common: {Listed(clusters)}. If these are different names for the "
                + $"same classes, {HowToMap(clusters)}. If they are all distinct classes, {HowToDeclare(name)}.");
        }

        if (!isYesNo && ClassTwins.Of(sites.Select(each => (each.Site, each.Table.Classes!))) is { } twins)
        {
            ((string usual, CategoryClusters most), (string other, CategoryClusters few)) = (twins.Usual, twins.Other);

            // If the classes are numeric codes, restrict the suggested mapping to the label column, because the same numbers
            // have other meanings in other columns.
            string howToMap = usual.Concat(other).Any(char.IsLetter) ? $"set at {Names(few.Sites)}: {_spellings} = {{ {Quoted(other)} = {Quoted(usual)} }}"
                : HowToMap([most, few], sites.First(each => each.Site == few.Sites[0]).Table.Label);
            throw Refusal(
                $"no site has both \"{usual}\" and \"{other}\" in \"{name}\": {Listed([most, few])}. If they are the same "
                + $"class, {howToMap}. If they are different classes, {HowToDeclare(name)}.");
        }
    }

    private string HowToDeclare(string name)
    {
        IReadOnlyList<string> classes = United(sites.Select(each => each.Table.Classes!), out _);
        return classes.Count > 20 ? "list all classes in the run file (data.schema)"
            : $"declare them in the run file: data.schema = {{ label = {Quoted(name)}, classes = "
                + $"[{string.Join(", ", classes.Select(Quoted))}] }}";
    }

    private static string Quoted(string word) => word.All(char.IsLetter) ? word : $"\"{word.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)}\"";

    /// <summary>Suggests how the sites in the minority can map their levels to those that most sites use.</summary>
    private string HowToMap(IReadOnlyList<CategoryClusters> clusters, string? column = null)
    {
        CategoryClusters[] byUse = [.. clusters.OrderByDescending(cluster => cluster.Sites.Count)];
        string Setting(CategoryClusters odd) =>
            $"{_spellings} = {{ {(column is null ? "" : $"{Quoted(column)} {{ ")}{string.Join(", ", odd.Words.Take(5).Select(word => $"\"{word}\" = ..."))} {(column is null ? "" : "} ")}}}";
        return $"set at {string.Join(", and at ", byUse.Skip(1).Take(5).Select(odd => $"{Names(odd.Sites)}: {Setting(odd)}"))}, "
            + $"replacing the dots with {string.Join(" or ", byUse[0].Words.Take(5).Select(word => $"\"{word}\""))}"
            + (SeemGarbled(clusters) ? ". If the words are garbled at a site, set its data.csv.encoding instead" : "");
    }

    /// <summary>Whether some sites have Latin-1 symbols where others have letters of another script.</summary>
    private static bool SeemGarbled(IReadOnlyList<CategoryClusters> clusters)
    {
        string letters = string.Concat(clusters.SelectMany(cluster => cluster.Words));
        return letters.Any(letter => letter is >= '\u0080' and <= '\u00FF') && letters.Any(letter => letter >= '\u0370');
    }

    /// <summary>Groups the sites' columns by normalised name, in order of first appearance.</summary>
    private IEnumerable<Group> Groups()
    {
        var groups = new Dictionary<string, Group>(StringComparer.Ordinal);
        bool hasLarger = sites.Any(each => !each.Table.IsSmall);
        foreach ((string site, SiteTable table) in sites)
        {
            foreach (SiteColumn column in table.Columns)
            {
                string key = Wording.Key(column.Name);
                if (!groups.TryGetValue(key, out Group? group))
                {
                    groups.Add(key, group = new Group([]));
                }

                // A column type inferred from only a few rows is unreliable, so it is ignored if a larger site takes part in the
                // run.
                group.Found.Add((site, table.IsSmall && hasLarger ? new SiteColumn(column.Name, ColumnKind.Category) { Words = [] } : column));
            }
        }

        return groups.Values;
    }

    /// <summary>
    /// Rejects column names that differ between sites by only a few letters. Such names probably refer to the same column,
    /// which would otherwise be dropped silently. All such pairs are reported in one error, each with the spelling that more
    /// sites use.
    /// </summary>
    private void RefuseMisspelled(Group[] groups)
    {
        var found = new List<(string Site, string Name, Group Usual)>();
        Dictionary<string, Group> partial = groups.Where(group => group.Found.Count < sites.Count).ToDictionary(group => Wording.Key(group.Name), StringComparer.Ordinal);
        foreach (Group group in partial.Values)
        {
            foreach ((string site, SiteTable table) in sites.Where(each => !group.Found.Exists(found => found.Site == each.Site)))
            {
                if (Wording.Nearest(group.Name, table.Columns.Select(column => column.Name).Where(name => partial.ContainsKey(Wording.Key(name)))) is { } near
                    && partial[Wording.Key(near)] is var other && (group.Found.Count, Array.IndexOf(groups, other)).CompareTo((other.Found.Count, Array.IndexOf(groups, group))) > 0)
                {
                    found.Add((site, near, group));
                }
            }
        }

        if (found.Count > 0)
        {
            string told = string.Join("; ", found.Take(5).Select(each =>
                $"{Have(each.Usual.Found.Select(has => has.Site))} a column \"{each.Usual.Name}\", but {each.Site} has "
                + $"\"{each.Name}\" instead"));
            string howToMap = string.Join(", and ", found.GroupBy(each => each.Site).Take(5).Select(site =>
                $"at {site.Key}: data.csv.spellings = {{ {string.Join(", ", site.Select(each => $"\"{each.Name}\" = \"{each.Usual.Name}\""))} }}"));
            throw new AgreementException(
                $"{told}. If these are names for the same column, map {(found.Count == 1 ? "it" : "them")} {howToMap}; if not, "
                + "exclude both with data.csv.ignored.");
        }
    }

    /// <summary>Returns the reason why a column cannot be a feature, or null if it can.</summary>
    private string? ReasonAgainst(Group group)
    {
        (string Site, SiteTable Table)[] without = [.. sites.Where(each => !group.Found.Exists(found => found.Site == each.Site))];
        if (without.Length > 0 && group.Found.Exists(found => found.Column.PassedOver is null))
        {
            return $"{Have(without.Select(each => each.Site))} no such column";
        }

        (string Site, SiteColumn Column)[] against = [.. group.Found.Where(found => found.Column.PassedOver is not null)];
        if (against.Length > 0)
        {
            return $"at {Names(against.Select(found => found.Site))} {against[0].Column.PassedOver}";
        }

        if (SiteColumn.DescribeStamp(group.Found.Select(found => found.Column)) is { } stamp)
        {
            return stamp;
        }

        if (new WithheldValues(group.Found).Obstacle is { } obstacle)
        {
            return obstacle;
        }

        // Find the sites where the column holds codes with a leading 0. Postal codes start with 0 only in some areas, so other
        // sites may read the same column as numbers.
        (string Site, SiteColumn Column)[] codes = [.. group.Filled.Where(found => found.Column.Words is { } words && words.All(word => word.All(char.IsAsciiDigit)) && words.Any(word => word is ['0', _, ..]))];
        return group.Filled.Length == 0 ? CellMin > 1 ? $"no site has at least {CellMin} values in it, the minimum for "
            + "disclosure (node.policy.cell-min)" : "no site has a value in it"
            : codes.Length > 0 && group.Filled.Any(found => found.Column.Words is null)
                ? $"{Have(codes.Select(found => found.Site))} codes with leading zeros in this column, but other sites have "
                    + "numbers. To use it as a feature, list it in data.csv.categorical at all sites"
            : null;
    }

    private SchemaColumn Column(Group group)
    {
        (string Site, SiteColumn Column)[] filled = group.Filled;
        ColumnKind[] kinds = [.. filled.Select(found => found.Column.Kind).Distinct()];
        if (kinds is [ColumnKind.Number] or [ColumnKind.Date])
        {
            // Read "3.5 %" as 0.035 if the other sites write fractions, or as 3.5 if they write percentages without the sign.
            // The magnitude of their numbers shows which case applies.
            (string Site, SiteColumn Column)[] percent = [.. filled.Where(found => found.Column.IsPercent)];
            (string Site, SiteColumn Column)[] plain = [.. filled.Where(found => percent.Length > 0 && !found.Column.IsPercent && found.Column.Magnitude - percent.Max(each => each.Column.Magnitude) > PercentMagnitude / 2)];
            if (plain.Length > 0)
            {
                OnColumns.Add(ColumnTopic.Assumed, group.Name,
                    $" has percentages at {Names(percent.Select(found => found.Site))} and numbers "
                    + $"without a percent sign at {Names(plain.Select(found => found.Site))}: a value such as 12 % is read as "
                    + "12");
                return new SchemaColumn(group.Name, kinds[0]) { Unit = SchemaColumn.Percent };
            }

            (string Site, SiteColumn Column)[] told = [.. filled.Where(found => found.Column.Unit is not null)];
            return told.DistinctBy(found => found.Column.Unit).Count() < 2
                ? new SchemaColumn(group.Name, kinds[0]) { Unit = told.FirstOrDefault().Column?.Unit, Slot = MergeSlots(filled) }
                : throw new AgreementException(
                    $"column \"{group.Name}\" has different units at the sites: "
                    + $"{string.Join(", ", told.Take(5).Select(found => $"{found.Column.Unit} at {found.Site}"))}. Convert the "
                    + "values, or exclude the column with data.csv.ignored.");
        }

        if (kinds.Length == 2 && kinds.Contains(ColumnKind.Number) && kinds.Contains(ColumnKind.Date))
        {
            string At(ColumnKind kind) => Names(filled.Where(found => found.Column.Kind == kind).Select(found => found.Site));
            throw new AgreementException(
                $"column \"{group.Name}\" has dates at {At(ColumnKind.Date)} and numbers at {At(ColumnKind.Number)}. "
                + "Spreadsheets save dates as numbers if the cells have a number format. Save the column as dates at the sites "
                + "that have numbers, or exclude it with data.csv.ignored at all sites.");
        }

        // A numeric column is compatible with a text column only if the numbers are 0 and 1 and the text values mean "no" and
        // "yes".
        (string Site, SiteColumn Column)[] numbers = [.. filled.Where(found => found.Column.Words is null)], words = [.. filled.Where(found => found.Column.Words is not null)];
        IReadOnlyList<string> categories = CategoriesOf(group, out bool isYesNo, out string? other);
        if (numbers.Length > 0 && !(isYesNo && numbers.All(found => found.Column.IsBinary)))
        {
            IEnumerable<string> named = categories.Where(word => word != other).Take(3).Select(word => $"\"{word}\"");
            string shown = named.Any() ? $", such as {string.Join(", ", named)}" : "";
            throw new AgreementException(
                $"column \"{group.Name}\" has {(kinds.Contains(ColumnKind.Date) ? "dates" : "numbers")} at "
                + $"{Names(numbers.Select(found => found.Site))} and text at {Names(words.Select(found => found.Site))}"
                + $"{shown}. Correct the values, map them with data.csv.spellings, declare the column with "
                + "data.csv.categorical at all sites, or exclude it with data.csv.ignored.");
        }

        if (!isYesNo && CategoryClusters.Of(words.Select(found => (found.Site, found.Column.Words!))) is { Count: > 1 } clusters)
        {
            NoteDisjointLevels(group.Name, clusters);
        }

        return new SchemaColumn(group.Name, isYesNo && categories.Count == 2 ? ColumnKind.YesNo : ColumnKind.Category)
        {
            Categories = categories, OtherCategory = other, FillCategory = isYesNo && words.Any(found => found.Column.IsTicked) ? categories[0] : null,
        };
    }

    private void NoteDisjointLevels(string column, IReadOnlyList<CategoryClusters> clusters)
    {
        if (!CategoryClusters.SeemRespelt(clusters))
        {
            OnColumns.Add(ColumnTopic.OwnLevels, column, " has separate levels at different sites");
            return;
        }

        OnColumns.Add(ColumnTopic.Respelt, column,
            $": {Listed(clusters)}, with no level in common. If these are different names for the same levels, "
            + HowToMap([.. clusters.Where(cluster => cluster.Words.Count > 1)]));
    }

    /// <summary>Returns null unless all sites state a slot.</summary>
    private static VectorSlot? MergeSlots((string Site, SiteColumn Column)[] found)
    {
        (string Site, SiteColumn Column)[] stated = [.. found.Where(each => each.Column.Slot is not null)];
        VectorSlot? merged = stated.Select(each => each.Column.Slot!).MaxBy(slot => slot.Name is not null);
        if (stated.All(each => merged!.Fits(each.Column.Slot)))
        {
            return stated.Length == found.Length ? merged : null;
        }

        IEnumerable<string> forms = stated.GroupBy(each => each.Column.Slot!.Describe(), each => each.Site)
            .Take(5).Select(same => $"{same.Key} at {Names(same)}");
        throw new AgreementException($"the vector {merged!.Vector} has {string.Join(", but ", forms)}. {VectorSlot.Advice}");
    }

    /// <summary>
    /// Returns the disclosed levels of a column, plus one catch-all level if some are too rare for any site to disclose.
    /// </summary>
    private IReadOnlyList<string> CategoriesOf(Group group, out bool isYesNo, out string? other)
    {
        IReadOnlyList<string>[] bySite = [.. group.Filled.Select(found => found.Column.Words ?? [])];
        string[] named = [.. bySite.SelectMany(words => words)];
        other = null;
        SiteColumn[] withRare = [.. group.Found.Select(found => found.Column).Where(column => column.HasOther)];
        if (withRare.Length == 0)
        {
            return United(bySite, out isYesNo);
        }

        // In a yes/no column with one disclosed level, the undisclosed rare level must be its opposite.
        if (withRare.All(column => column.Kind == ColumnKind.YesNo) && named.All(word => Wording.YesOrNo(word) is not null))
        {
            return United([.. bySite, ["no", "yes"]], out isYesNo);
        }

        isYesNo = false;
        other = named.FirstOrDefault(word => CategoryKey.Of(word) == SchemaColumn.Other) ?? SchemaColumn.Other;
        var withheld = new WithheldValues(group.Found);
        OnColumns.Add(withheld.Topic, group.Name, withheld.Exist ? withheld.Remark
            : $": any levels with fewer than {CellMin} rows at every site become \"{other}\" (node.policy.cell-min)");
        IReadOnlyList<string> all = Distinct([.. named, other]);
        other = all.First(word => CategoryKey.Of(word) == SchemaColumn.Other);
        return all;
    }

    /// <summary>
    /// Returns the distinct levels in ordinal order, each in its most common spelling. If every level means "no" or "yes",
    /// returns one level for "no" and one for "yes". Codes that one site tells apart, such as 1 and X, are not synonyms.
    /// </summary>
    private static IReadOnlyList<string> United(IEnumerable<IReadOnlyList<string>> bySite, out bool isYesNo)
    {
        string[] all = [.. bySite.SelectMany(words => words)];
        bool?[] answers = [.. all.Select(Wording.YesOrNo)];
        isYesNo = all.Length > 0 && !answers.Contains(null) && answers.Contains(true) && answers.Contains(false)
            && !bySite.Any(words => words.Where(word => word.Length == 1).DistinctBy(Wording.Key)
                .CountBy(word => Wording.YesOrNo(word) == true).Any(same => same.Value > 1));
        return isYesNo
            ? [MostUsual(all.Where((_, i) => answers[i] == false)), MostUsual(all.Where((_, i) => answers[i] == true))]
            : Distinct(all);
    }

    internal static IReadOnlyList<string> Distinct(string[] words) =>
        [.. words.GroupBy(CategoryKey.Of, StringComparer.Ordinal).Select(same => MostUsual(same)).Order(StringComparer.Ordinal)];

    private static string MostUsual(IEnumerable<string> spellings) => spellings.GroupBy(Wording.Key, StringComparer.Ordinal).OrderByDescending(same => same.Count()).First()
        .GroupBy(spelling => spelling, StringComparer.Ordinal).OrderByDescending(same => same.Count()).First().Key;

    private static string Names(IEnumerable<(string Site, SiteTable Table)> some) => Names(some.Select(each => each.Site));

    internal static string Names(IEnumerable<string> names)
    {
        string[] all = [.. names];
        return all.Length <= 4 ? string.Join(" and ", all) : $"{string.Join(", ", all.Take(3))} and {all.Length - 3} more";
    }

    internal static string Have(IEnumerable<string> names) => $"{Names(names)} {(names.Skip(1).Any() ? "have" : "has")}";

    private static IReadOnlyList<string> One(string site) => [site];

    private static string Listed(IEnumerable<CategoryClusters> clusters) => Listed(clusters.Select(cluster => (cluster.Sites, cluster.Words.AsEnumerable())));

    private static string Listed(IEnumerable<(IReadOnlyList<string> Sites, IEnumerable<string> Words)> found) =>
        string.Join("; ", found.Take(5).Select(each => $"{Have(each.Sites)} {string.Join(", ", each.Words.Take(8).Select(word => $"\"{word}\""))}"));

    private sealed record Group(List<(string Site, SiteColumn Column)> Found)
    {
        public string Name => MostUsual(Found.Select(found => found.Column.Name));

        public (string Site, SiteColumn Column)[] Filled => [.. Found.Where(found => !found.Column.IsEmpty)];
    }
}
