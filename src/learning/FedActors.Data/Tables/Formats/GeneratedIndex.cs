using System.Text.RegularExpressions;

namespace FedActors.Data.Tables.Formats;

/// <summary>Recognises the column names that programs such as pandas generate for an unnamed row index.</summary>
internal static partial class GeneratedIndex
{
    public static bool IsName(string name) => Generated().IsMatch(name);

    [GeneratedRegex(@"^(__index_level_[0-9]+__|__null_dask_index__)$")]
    private static partial Regex Generated();
}
