namespace FedActors.Simulation.Tabular;

internal static partial class FleetTable
{
    /// <summary>Reads the table in <c>devices.trace-file</c>, and returns its changes in time order.</summary>
    /// <exception cref="MalformedInputException">The file is missing, too long or invalid.</exception>
    public static AvailabilityChange[] ReadTrace(string path, int centres)
    {
        if (!Path.Exists(path))
        {
            throw new MalformedInputException(
                path, $"the trace file does not exist; specify the path of a CSV file with the header {TraceReader.Header}.");
        }

        var options = new TableOptions { HasHeader = true };
        TableFile file = TableFile.Open(path, options);
        return file.ReadWhole(() => new TraceReader(path, file, LayoutFinder.Find(file, path, options), centres).Read());
    }

    private sealed class TraceReader(string path, TableFile file, TableLayout layout, int centres)
    {
        public const string Header = "seconds,site,state";

        private const string Shorten = "Remove the lines after the end of the run, and those that repeat a site's state.";
        private const int LinesMax = 10_000_000;
        private const NumberSigns Ambiguous = NumberSigns.PointIsOpen | NumberSigns.CommaIsOpen;
        private const NumberSigns Decided = NumberSigns.PointIsDecimal | NumberSigns.CommaIsDecimal;
        private const NumberSigns Plain = Ambiguous | Decided | NumberSigns.Groups;

        private readonly (int Seconds, int Site, int State) _places = FindColumns(path, layout);

        public AvailabilityChange[] Read()
        {
            // The first pass stores nothing, so that a file beyond the limit is refused without using memory.
            (int count, char decimalMark) = Survey();
            try
            {
                return ReadSorted(count, decimalMark);
            }
            catch (OutOfMemoryException)
            {
                throw new MalformedInputException(path, $"there is not enough memory for the trace's {count:#,0} rows. {Shorten}");
            }
        }

        private AvailabilityChange[] ReadSorted(int count, char decimalMark)
        {
            var rows = new TraceRow[count];
            int read = 0;
            foreach (CellRows row in ListRows().Take(count))
            {
                rows[read] = new TraceRow(ReadTime(row, decimalMark), ReadSite(row), read, ReadState(row));
                read++;
            }

            Array.Sort(rows);
            return read == count ? Array.ConvertAll(rows, row => row.Change)
                : throw new MalformedInputException(path, "the file has changed while it was read; try again.");
        }

        private static (int Seconds, int Site, int State) FindColumns(string path, TableLayout layout)
        {
            // Earlier releases called the site's column centre.
            string[] names = [.. layout.Names.Select(name => name.ToLowerInvariant() is not "centre" and var own ? own : "site")];
            string[] named = [.. names.Where((_, column) => !layout.Unnamed.Contains(column))];
            return named.Order(StringComparer.Ordinal).SequenceEqual(Header.Split(','))
                ? (names.IndexOf("seconds"), names.IndexOf("site"), names.IndexOf("state"))
                : throw new MalformedInputException(path, $"line {Math.Max(1, layout.HeaderLine)}: the header is "
                    + $"'{Quote.Shorten(string.Join(',', layout.Header ?? layout.Names))}'; it must have exactly the columns {Header}.");
        }

        private IEnumerable<CellRows> ListRows()
        {
            using CellRows rows = file.OpenRows(layout.Delimiter);
            TableLayout bounded = layout with { TotalsLine = LinesMax + 1 };
            for (long empty = 0; TableScan.ReadRow(rows, bounded, ref empty);)
            {
                yield return rows;
            }

            if (rows.Line > LinesMax)
            {
                throw new MalformedInputException(path, $"the file has more than {LinesMax:#,0} lines, which is the limit for a "
                    + $"trace. {Shorten}");
            }
        }

        /// <summary>Counts the rows, and finds out whether a time such as 1,500 or 1.500 has decimals or thousands.</summary>
        private (int Rows, char DecimalMark) Survey()
        {
            int count = 0;
            NumberSigns signs = NumberSigns.None;
            (long Line, string Text)? example = null;
            foreach (CellRows row in ListRows())
            {
                count++;
                NumberText.TryRead(row[_places.Seconds], '.', out _, ref signs);
                example ??= (signs & Ambiguous) == 0 ? null : (row.Line, row[_places.Seconds].ToString());
            }

            // As in other tables, a point is in doubt only between semicolons.
            bool hasPoints = layout.Delimiter != ';' && !signs.HasFlag(NumberSigns.CommaIsOpen);
            return (signs & Decided) switch
            {
                NumberSigns.CommaIsDecimal => (count, ','),
                NumberSigns.PointIsDecimal => (count, '.'),
                _ when example is (var line, var text) && !hasPoints => throw new MalformedInputException(
                    path, $"line {line}, column seconds: {text} has either three decimals or a thousands separator. Remove the "
                        + "separators, or write another number of decimals."),
                _ => (count, '.'),
            };
        }

        private TimeSpan ReadTime(CellRows row, char decimalMark)
        {
            NumberSigns signs = NumberSigns.None;
            bool isNumber = NumberText.TryRead(row[_places.Seconds], decimalMark, out double seconds, ref signs);
            return isNumber && (signs & ~Plain) == 0 && seconds is >= 0 and <= 1e10 ? TimeSpan.FromSeconds(seconds)
                : throw Refuse(row, _places.Seconds, "expected a number of seconds from 0 to 1e10.");
        }

        private int ReadSite(CellRows row)
        {
            NumberSigns signs = NumberSigns.None;
            bool isNumber = NumberText.TryRead(row[_places.Site], '.', out double site, ref signs);
            if ((signs & Ambiguous) != 0)
            {
                throw Refuse(row, _places.Site, "write a site's number without a separator.");
            }

            return isNumber && (signs & ~Plain) == 0 && double.IsInteger(site) && site >= 0 && site < centres ? (int)site
                : throw Refuse(row, _places.Site, $"sites are numbered from 0 to {centres - 1}. For named sites, list their "
                    + "outages in fleet.sites or fleet.file instead.");
        }

        private bool ReadState(CellRows row) => row[_places.State] switch
        {
            var state when state.Equals("up", StringComparison.OrdinalIgnoreCase) => true,
            var state when state.Equals("down", StringComparison.OrdinalIgnoreCase) => false,
            _ => throw Refuse(row, _places.State, "expected up or down."),
        };

        private MalformedInputException Refuse(CellRows row, int column, string expected) =>
            new(path, $"line {row.Line}, column {layout.Names[column]}: '{Quote.Shorten(row[column].ToString())}'; {expected}");
    }

    /// <summary>Sorts by time and site. One site's changes at the same time keep the order of the file.</summary>
    private readonly struct TraceRow(TimeSpan at, int site, int number, bool isUp) : IComparable<TraceRow>
    {
        // The site, the row's number and the state share a word, which saves a third of the memory.
        private readonly long _ticks = at.Ticks, _rest = ((long)site << 32) | ((long)number << 1) | (isUp ? 1L : 0L);

        public AvailabilityChange Change => new(new TimeSpan(_ticks), (int)(_rest >> 32), Up: (_rest & 1) == 1);

        public int CompareTo(TraceRow other) =>
            _ticks != other._ticks ? _ticks.CompareTo(other._ticks) : _rest.CompareTo(other._rest);
    }
}
