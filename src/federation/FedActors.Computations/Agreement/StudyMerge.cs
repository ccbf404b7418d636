namespace FedActors.Computations.Agreement;

/// <summary>
/// Merges the sites' descriptions into the columns of a study. Unlike the merge for training, this merge neither drops columns
/// nor combines rare levels.
/// </summary>
internal sealed class StudyMerge
{
    private readonly StudyPlan _plan;
    private readonly AnalysisNeeds _needs;

    // _members are the participants that the seed node queries, including regions. _sites is the same list with each region
    // replaced by its sites.
    private readonly (string Site, SiteTable Table)[] _members, _sites;
    private readonly List<string> _notes = [];
    private readonly ColumnNotes _onColumns = new();
    private readonly FeatureMerge? _features;
    private readonly Finding[]? _scoredUnits;
    private readonly StudyChoices _choices;

    private StudyMerge(StudyPlan plan, AnalysisNeeds needs, IEnumerable<(string Site, SiteTable Table)> sites)
    {
        (_plan, _needs, _members) = (plan, needs, [.. sites.OrderBy(each => each.Site, StringComparer.Ordinal)]);
        _sites = [.. _members.SelectMany(each => each.Table.Parts is not { Count: > 0 } parts ? [each]
            : parts.OrderBy(part => part.Key, StringComparer.Ordinal).Select(part => ($"{each.Site}/{part.Key}", part.Value)))];
        _choices = new StudyChoices(plan, [.. _sites.Select(each => each.Table)]);
        if (plan.ScoresModel)
        {
            // The model dictates the columns, so the sites have nothing to agree on.
            _scoredUnits = FindOtherUnits(needs.OptionalColumns);
            _needs = new AnalysisNeeds(needs.Summary, []);
            _sites = Array.ConvertAll(_sites, each => (each.Site, each.Table with { Label = "", Classes = null, Columns = [] }));
        }
        else if (needs.UsesFeatures)
        {
            _features = new FeatureMerge(plan, _sites, _notes, _onColumns);
            _needs = _features.WithLabel(needs);
            _sites = _features.Common(Named);
        }
        else if (needs.FollowsOtherAnalyses)
        {
            // A description of all columns names those that it leaves out.
            RequireEverywhere();
            _sites = new FeatureMerge(plan, _sites, _notes, _onColumns).Common(Named);
        }
    }

    /// <param name="sites">Each site's <see cref="StudyDescription"/>; at least one.</param>
    /// <exception cref="AgreementException">The tables are incompatible with each other or with the plan.</exception>
    public static Study Run(StudyPlan plan, AnalysisNeeds needs, IReadOnlyList<(string Site, SiteTable Table)> sites) =>
        new StudyMerge(plan, needs, sites).Run();

    private Study Run()
    {
        RequireEverywhere();
        var merge = new SchemaMerge([.. _sites.Select(each => (each.Site, each.Table with { Columns = [.. each.Table.Columns.Select(ForMerge)] }))]);
        if (_features is not null && merge.CellMin > 1
            && _sites.All(each => each.Table.Columns.All(column => column is { IsEmpty: true, HasOther: false })))
        {
            throw new MalformedInputException("study", "no site has enough selected rows to describe its features "
                + "(node.policy.cell-min). Correct or widen data.where.");
        }

        // If a formula contains ".", keep the table's column order. Otherwise list the columns in the order in which the
        // formulas name them.
        List<string> order = _needs.UsesAllColumns ? [] : [.. Named];
        List<StudyColumn> columns = [.. merge.Columns(_notes).Where(IsUsable).Select(ColumnOf).Select(AddOther)
            .OrderBy(column => (uint)order.IndexOf(column.Name))];
        FitThreshold? authors = _sites.Select(each => each.Table.AuthorsFit).OfType<FitThreshold>().FirstOrDefault();
        int peopleMin = Math.Max(merge.CellMin, authors?.PeopleMin ?? 1);
        columns = _features is null ? columns : [.. _features.Arrange(columns, _needs.Outcome!, peopleMin)];

        _onColumns.AddAll(merge.OnColumns, expectsOwnLevels: name => StudyNeeds.IsSite(name)
            || StudyNeeds.For(_plan.Levels, name) is not null
            || columns.Exists(column => DataRequest.Names([column.Name], name) && StudyLevels.AreNumbers(column.Levels)));
        string[] names = [.. _members.Select(each => each.Site)];
        if (Named.FirstOrDefault(StudyNeeds.IsSite) is { } site && !columns.Exists(column => StudyNeeds.IsSite(column.Name)))
        {
            columns.Add(new StudyColumn(site, StudyLevels.Arrange(_plan, site, names)) { IsAuxiliary = true });
        }

        RequireUsed(columns, StudySettings.Reference, _plan.References?.Keys);
        RequireUsed(columns, StudySettings.Levels, _plan.Levels?.Keys);
        NoteMissingWords();
        Finding[] units = _scoredUnits ?? FindOtherUnits(columns.Select(column => column.Name));
        Confirmation[]? confirmations = SiteTable.ListConfirmations(_members);
        AgreementException.RequireAnswers([.. units, .. SiteHoldOut.FindCopies(_sites)], confirmations);
        string[] regions = [.. _members.Where(each => each.Table.Parts is not null).Select(each => each.Site)];
        if (regions.Length > 0)
        {
            _onColumns.OtherRemarks.Add($"each region ({string.Join(", ", regions)}) counts as one site, but strata, folds and "
                + "concordance pairs are formed separately at each site in the region");
        }

        int rowsPerPerson = _sites.Max(each => each.Table.RowsPerPerson ?? 1);
        if (SiteTable.SeriesWarning(_sites.Select(each => each.Table)) is { } series)
        {
            _notes.Add(series);
        }

        string[] remarks = _onColumns.ListRemarks();
        _notes.AddRange([.. _onColumns.ListWarnings(), .. remarks]);
        var study = new Study(columns, names)
        {
            CellMin = merge.CellMin, RowsPerPerson = rowsPerPerson > 1 ? rowsPerPerson : 0, AuthorsFit = authors,
            Notes = _notes.Count > 0 ? _notes : null, Regions = regions.Length > 0 ? regions : null,
            Label = _features is null ? null : _needs.Outcome, MissingWords = MissingUnion.ListForStudy(_sites, columns),
            Confirmations = confirmations,
            GroupName = _sites.Select(each => each.Table.GroupName).OfType<string>().FirstOrDefault(),
            Remarks = remarks is [] ? null : remarks,
        };
        return _choices.Apply(study);
    }

    private IEnumerable<string> Named => _needs.Columns.Concat(_needs.OptionalColumns);

    /// <summary>A forecast is relative to its series' own level, so shops or meters of any size can share a run.</summary>
    private Finding[] FindOtherUnits(IEnumerable<string> columns) =>
    [
        .. UnitCheck.Find(_sites.Select(each => (each.Site, each.Table.ListMagnitudes())), columns)
            .Where(found => !(_plan.Forecasts && found is Finding.OtherUnits { IsLabel: true })),
    ];

    private void RequireUsed(List<StudyColumn> columns, string setting, IEnumerable<string>? stated)
    {
        string[] names = [.. columns.Select(column => column.Name)];
        if (stated?.FirstOrDefault(name => !DataRequest.Names(names, name)) is { } unused)
        {
            throw new AgreementException(
                (_features is null ? $"analysis.{setting} names the column \"{unused}\", which no analysis uses."
                    : $"model.trees.{setting} names the column \"{unused}\", which is neither the label nor a feature.")
                + $"{(Wording.Nearest(unused, names) is { } near ? $" Did you mean \"{near}\"?" : "")} Correct or remove it.")
            {
                Setting = setting,
            };
        }
    }

    private (string Site, SiteColumn Column)[] Found(string name) =>
        [.. from each in _sites let column = each.Table.Find(name) where column is not null select (each.Site, column)];

    private SiteColumn ForMerge(SiteColumn column)
    {
        if (_plan.Forecasts && column.Calendar is not null && new CalendarMerge(Found(column.Name)).IsAgreed)
        {
            return new SiteColumn(column.Name, ColumnKind.Date);
        }

        // Treat a column as empty if a site has only text such as "not measured" in it, so that it does not conflict with
        // numeric values at other sites.
        bool isBlank = column.Words?.All(word => Cells.Usual.IsMissingNumber(word)) == true
            && Found(column.Name).Any(found => found.Column.Words is null);
        return column.Words is null ? column : column with { Kind = ColumnKind.Category, HasOther = false, Words = isBlank ? [] : column.Words };
    }

    private void RequireEverywhere()
    {
        IEnumerable<string> described = _needs.UsesAllColumns ? _sites.SelectMany(each => each.Table.Columns).Select(column => column.Name) : [];
        foreach (string name in Named.Concat(described).DistinctBy(Wording.Key))
        {
            string[] without = [.. _sites.Select(each => each.Site).Except(Found(name).Select(found => found.Site))];
            if (without.Length > 0 && !(Found(name).Length == 0 && StudyNeeds.IsSite(name)))
            {
                throw new AgreementException($"{SchemaMerge.Have(without)} no column \"{name}\". If the column has another name "
                    + $"there, map that name with data.csv.spellings at the site. Otherwise add \"{name}\" to "
                    + $"data.ignored{(DataRequest.Names(Named, name) && !StudyNeeds.IsSite(name) ? " and remove it from the analysis" : "")}.");
            }
        }
    }

    /// <summary>
    /// Returns false if no site may disclose the column and no analysis requires it. Such a column is dropped instead of
    /// failing the run.
    /// </summary>
    private bool IsUsable(SchemaColumn column)
    {
        if (_needs.UsesAllColumns || DataRequest.Names(Named, column.Name) || Found(column.Name).Any(each => !each.Column.IsEmpty))
        {
            return true;
        }

        _onColumns.Add(ColumnTopic.Unused, column.Name,
            " is omitted: at every site, it has too few values of the same kind to be disclosed");
        return false;
    }

    private StudyColumn ColumnOf(SchemaColumn merged)
    {
        // Use the formula's spelling of the column name, so that term names match the formula.
        string name = Named.FirstOrDefault(named => DataRequest.Names([merged.Name], named)) ?? merged.Name;
        (string Site, SiteColumn Column)[] found = Found(name);
        if (_plan.Forecasts && new CalendarMerge(found) is { IsAgreed: true } calendar)
        {
            return calendar.Merge(name, _notes);
        }

        new WithheldValues(found).RequireAny(name, _features is null ? "analysis.levels" : "model.trees.levels");
        bool isStated = StudyNeeds.For(_plan.Levels, name) is not null || StudyNeeds.For(_plan.References, name) is not null || StudyNeeds.IsSite(name);
        bool isBlank = found.All(each => each.Column is { IsEmpty: true, HasOther: false }) && !isStated && !DataRequest.Names(_needs.Categorical, name);
        var column = new StudyColumn(name) { IsAuxiliary = _plan.Validation?.FoldColumn is { } fold && DataRequest.Names([fold], name) };
        return !merged.HasCategories || isBlank ? column with { Unit = merged.Unit, IsDate = merged.Kind == ColumnKind.Date,
            Slot = merged.Slot, IsLocalTime = ChooseLocalTime(name, found),
            IsText = found.Any(each => each.Column.IsText) } : column with
        {
            Levels = StudyLevels.Of(_plan, name, merged, found, _onColumns),
            HoldsNumbers = !isStated && found.All(each => each.Column.IsEmpty || each.Column is { Kind: ColumnKind.Number, Words: not null }),
        };
    }

    /// <summary>Adds a level for the values that sites withhold. That changes a label or a term, so it is a warning.</summary>
    private StudyColumn AddOther(StudyColumn column)
    {
        var withheld = new WithheldValues(Found(column.Name));
        if (column.Levels is null || !withheld.Exist)
        {
            return column;
        }

        bool isNamed = _needs.UsesAllColumns || DataRequest.Names(Named, column.Name);
        _onColumns.Add(isNamed ? ColumnTopic.Assumed : withheld.Topic, column.Name, withheld.Remark);
        (IReadOnlyList<string> levels, string other) = WithheldValues.AddOther(column.Levels);
        return column with { Levels = levels, OtherLevel = other, HoldsNumbers = false };
    }

    private bool ChooseLocalTime(string name, (string Site, SiteColumn Column)[] found)
    {
        if (!found.Any(each => each.Column.HasOffsets == true))
        {
            return false;
        }

        string[] others = [.. found.Where(each => each.Column is { HasOffsets: null, IsEmpty: false }).Select(each => each.Site)];
        if (others is not [])
        {
            _notes.Add($"column \"{name}\": times with an offset are read as UTC, because {SchemaMerge.Have(others)} a file or "
                + "an SQL source. If the local hour matters, supply local times without offsets at all sites");
        }

        return others is [];
    }

    private void NoteMissingWords()
    {
        bool IsLacking(string word, SiteTable table) => table.MissingWords?.Contains(word) != true;
        string[] words = [.. _sites.SelectMany(each => each.Table.MissingWords ?? []).Distinct()
            .Where(word => word.Length > 0 && _sites.Any(each => IsLacking(word, each.Table)))];
        string others = SchemaMerge.Names(
            _sites.Where(each => words.Any(word => IsLacking(word, each.Table))).Select(each => each.Site));
        if (words is not [])
        {
            _notes.Add($"{(words.Length > 1 ? "each of " : "")}{Quote.List(words)} is treated as a missing value at some sites, "
                + $"but not at {others}. If it also marks a missing value there, add it to the local data.csv.missing");
        }
    }
}
