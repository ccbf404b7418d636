namespace FedActors.Data.Requests;

/// <summary>
/// Applies a request's label and column list to a table's options. A request can only narrow the set of available columns.
/// </summary>
/// <param name="isOfRun">
/// Whether the request is sent to several sites, some of which may lack a column that the request lists as ignored.
/// </param>
internal sealed class RequestedColumns(Table table, DataRequest request, bool isOfRun)
{
    private readonly TableOptions _own = table.Options;

    public IEnumerable<string> Notes => request.Ignored.Where(name => table.Profile.Find(name) is null)
        .Select(name => $"data.ignored lists \"{name}\", which is not a column at this site");

    /// <exception cref="DataRequestException">The request names a column that is not available in the table.</exception>
    public TableOptions Options()
    {
        string? label = request.Label is { } named ? Offered(named, "label").Name : _own.Label;
        bool isOwnLabel = _own.Label is null || DataRequest.Names([_own.Label], label!);
        string[] used = [.. request.Columns.Select(name => Offered(name, "columns").Name)];
        foreach (string name in request.Ignored)
        {
            if (table.Profile.Find(name) is null && (!isOfRun || IsMistyped(name)))
            {
                throw NotOffered(name, "ignored");
            }

            if (label is not null && DataRequest.Names([label], name))
            {
                string problem = $"data.ignored names \"{name}\", which is the column to predict. Specify another label in "
                    + "data.label.";
                throw new DataRequestException(table.Profile.Source, problem, problem);
            }
        }

        // If the run predicts a different column, exclude the site's own label: it is an outcome, so using it as a feature
        // could cause label leakage.
        bool IsUnused(string name) => used.Length > 0 ? !used.Contains(name)
            : DataRequest.Names(request.Ignored, name) || (!isOwnLabel && DataRequest.Names([_own.Label!], name));
        string[] unused = [.. table.Profile.Columns.Select(column => column.Name)
            .Where(name => !IsExcluded(name) && (label is null || !DataRequest.Names([label], name)) && IsUnused(name))];
        bool isRegression = request.Regression ?? (isOwnLabel && _own.IsRegression);
        string[] skipped = [.. used.Where(name => table.Profile.Find(name) is { PassedOver: not null } or { IsConstant: true })];
        ColumnEntry[] inherited = [.. ListInherited(label, unused)];
        return unused.Length + skipped.Length + inherited.Length == 0 && isRegression == _own.IsRegression
            && isOwnLabel && (_own.Label is not null || label is null) ? _own : _own with
        {
            Label = label, IsRegression = isRegression, Ignored = [.. _own.Ignored, .. unused], Unused = [.. _own.Unused, .. unused],
            Named = [.. _own.Named, .. used], Columns = _own.Columns.With(inherited),
        };
    }

    /// <summary>Computes the request's derived columns, if any. Only the table's owner may replace a column.</summary>
    public Derivation? Derive()
    {
        DerivedColumn[] derived = DerivedColumn.Parse(request.Derive);
        foreach (Expression input in derived.SelectMany(column => column.Expression.Columns))
        {
            Offered(input.Text, "derive");
        }

        if (isOfRun && Array.Find(derived, column => table.PlaceOf(column.Name) is not null) is { } taken)
        {
            string problem = $"data.derive names \"{taken.Name}\", but that name is taken at the site. Choose another name.";
            throw new DataRequestException(table.Profile.Source, problem, problem);
        }

        return derived.Length == 0 ? null : new Derivation(table, derived);
    }

    /// <param name="setting">The name of the setting in the <c>data</c> section that refers to the column.</param>
    public ColumnProfile Offered(string name, string setting) =>
        table.Profile.Find(name) is { } column && !IsExcluded(name) ? column : throw NotOffered(name, setting);

    /// <summary>Checks that the label's values suit the requested task, regression or classification.</summary>
    public static void RequireLabelFits(Table table, DataRequest request)
    {
        ColumnProfile label = SchemaFit.Require(table.Profile, table.Options.Label!);
        string named = request.Label is null ? "the site's label" : $"\"{request.Label}\"";
        if (table.Options.IsRegression && label.Kind != ColumnKind.Number)
        {
            string problem = $"the run predicts a number, but {named} is not numeric. Set data.regression = false.";
            throw new DataRequestException(table.Profile.Source, problem, problem);
        }

        try
        {
            if (!table.Options.IsRegression)
            {
                SchemaFit.RequireClasses(table.Profile, label, table.Options);
            }
        }
        catch (MalformedInputException)
        {
            string problem = $"the run predicts classes, but {named} has too many distinct values to be a class label. The "
                + $"limit is {FrequentLevels.CountMax:#,0} classes, each with several rows. Set data.regression = true if it is "
                + "a number.";
            throw new DataRequestException(table.Profile.Source, problem, problem) { Problem = DataProblem.TooManyClasses };
        }
    }

    /// <summary>
    /// Returns the rows of the run's table that change how this site reads. They declare nothing, and a column that the site
    /// skips by its own reading stays skipped.
    /// </summary>
    private IEnumerable<ColumnEntry> ListInherited(string? label, string[] unused)
    {
        foreach (ColumnProfile column in request.Table is null ? [] : table.Profile.Columns)
        {
            if (request.Table!.Find(column.Name) is not { } asked || IsExcluded(column.Name))
            {
                continue;
            }

            if (asked.Stated == ColumnUse.Person)
            {
                string problem = $"data.table makes \"{asked.Name}\" the person, which only a site can declare. Set "
                    + "data.csv.group at the site, or give the column that role in columns.conf in the site's kit.";
                throw new DataRequestException(table.Profile.Source, problem, problem);
            }

            ColumnEntry own = _own.Columns.FindOrCreate(column.Name), merged = own;
            bool isLabel = DataRequest.Names([label ?? ""], column.Name);
            if (!isLabel && (asked.Kind == ColumnType.Text || (asked.Kind != own.Kind && !column.Has(asked.Kind))))
            {
                merged = merged with { Kind = asked.Kind };
            }

            if (asked.IsNeeded && column.Doubt is not null)
            {
                merged = merged with { IsNeeded = true };
            }

            if (column.DiffersFrom(asked.Unit))
            {
                merged = merged with { Unit = asked.Unit };
            }

            if (!isLabel && asked is { Role: ColumnUse.Unused, Guess: ColumnUse.Unused } && own.Stated is null)
            {
                merged = merged with { Role = ColumnUse.Unused, Guess = ColumnUse.Unused };
            }

            if (merged != own && column.PassedOver is null && !DataRequest.Names(unused, column.Name))
            {
                yield return merged;
            }
        }
    }

    /// <summary>
    /// A mistyped name in data.ignored would leave the column among the features, where it could leak the label.
    /// </summary>
    private bool IsMistyped(string ignored) => Wording.Nearest(ignored, table.Profile.Columns.Select(column => column.Name).Where(name =>
        !IsExcluded(name) && !DataRequest.Names([.. request.Ignored, request.Label ?? _own.Label ?? ""], name))) is not null;

    private bool IsExcluded(string name) => DataRequest.Names(_own.Ignored.Concat(_own.Owners()), name);

    /// <summary>The message for the operator does not reveal whether the column is absent or excluded.</summary>
    private DataRequestException NotOffered(string name, string setting)
    {
        string[] offered = [.. table.Profile.Columns.Select(column => column.Name)
            .Where(column => !IsExcluded(column) && column != DataRequest.NoLabel)];
        string near = Wording.Nearest(name, offered) is { } nearest ? $" Did you mean \"{nearest}\"?"
            : setting is not ("where" or "derive") ? ""
            : name.AsSpan().ContainsAny("+-/") ? " For arithmetic, put spaces around the operator."
            : " If it is a value, put it in quotes.";
        string problem = table.Profile.Find(name) is not null ? "but this site excludes that column with data.csv.ignored, "
            + "data.csv.key or data.csv.group."
            : $"but there is no such column; the table has {Quote.List(offered)}.{near}{table.Profile.EncodingHint}";
        return new DataRequestException(
            table.Profile.Source, $"data.{setting} names \"{name}\", {problem}",
            $"data.{setting} names \"{name}\", but {DataRequestException.NoSuchColumn}.{near} Correct the name, or ask the site.")
        {
            Problem = DataProblem.NoColumn,
        };
    }
}
