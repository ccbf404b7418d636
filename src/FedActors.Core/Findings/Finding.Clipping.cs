namespace FedActors.Core.Findings;

// The finding on values that the scaling of a table cuts off.
[JsonDerivedType(typeof(ClippedValues), "clipped-values")]
internal partial record Finding
{
    /// <summary>So many numbers are clipped that a network may miss what they mean.</summary>
    /// <param name="Sites">The sites that have said so; empty if the columns are known instead.</param>
    /// <param name="Columns">The columns that the pooled sums, or a table in this process, show to be clipped.</param>
    public sealed record ClippedValues(IReadOnlyList<string> Sites, IReadOnlyList<string> Columns) : Note
    {
        private const int NamedMax = 5;

        public static Finding[] Find(IReadOnlyList<string> sites, IReadOnlyList<string> columns) =>
            sites is [] && columns is [] ? [] : [new ClippedValues(sites, columns)];

        public override string Describe()
        {
            string place = Columns is [] ? $"at {Name(Sites)}" : $"of {Name([.. Columns.Select(column => $"\"{column}\"")])}";
            return $"many values {place} are clipped at five standard deviations, so the network cannot tell high peaks apart. "
                + "If their height matters, give your own network a signal as one float[], or state each column's mean "
                + "and deviation in data.schema. Neither is clipped.";
        }

        private static string Name(IReadOnlyList<string> names) =>
            string.Join(", ", names.Take(NamedMax)) + (names.Count > NamedMax ? $" and {names.Count - NamedMax} more" : "");
    }
}
