using FedActors.Core;
using FedActors.Data.Tables;
using FedActors.Data.Tables.Options;
using FedActors.Learning.Tests.Datasets;
using ParquetSharp;
using static FedActors.Learning.Tests.Tables.ParquetFiles;

namespace FedActors.Learning.Tests.Tables;

public sealed class ParquetTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void Unusual_columns_are_read_as_text_or_as_empty_with_a_note()
    {
        var id = Guid.Parse("01020304-0506-0708-090a-0b0c0d0e0f10");
        string path = Write(_directory.File("a.parquet"),
        [
            Of("id", [id], LogicalType.Uuid()), Of<byte[]>("raw", [[0xFF, 1]]), Of<byte[]>("old", ["icu"u8.ToArray()]), Of("json", ["{}"], LogicalType.Json()),
            Of("half", [(Half)1.5]), Of("price", [-0.125m], LogicalType.Decimal(29, 3)), Of("large", [uint.MaxValue]), Of<int[]>("list", [[1, 2]]),
        ], groups: 2);
        Table table = Table.Open(path, new TableOptions());

        string[] row = [$"{id}", "0xff01", "icu", "{}", "1.5", "-0.1250", "4294967295", ""];
        Assert.Equal([row, row], Texts(table));
        Assert.Contains("columns of lists, maps or other compound values are read as empty: \"list\"", table.Profile.Notes);
    }

    [Theory]
    [InlineData("__index_level_0__")]
    [InlineData("row")]
    public void The_index_of_pandas_is_a_feature_only_if_a_setting_names_it(string index)
    {
        string path = Write(_directory.File("a.parquet"), [Of("x", [2.5, 1.5, 7, 3]), Of("y", [true, false, true, false]), Of(index, [9, 2, 7, 3])],
            notes: new() { ["pandas"] = $$"""{"index_columns": ["{{index}}"]}""" });
        IReadOnlyList<string> Features(TableOptions options) => SchemaFit.Of(Table.Open(path, options).Profile, options).FeatureNames;

        Assert.Equal(["x"], Features(new TableOptions { Label = "y" }));
        Assert.Equal(["x", index], Features(new TableOptions { Label = "y", Numeric = [index] }));
    }

    [Fact]
    public void A_folder_is_read_in_natural_order_with_its_partition_keys_and_without_its_markers()
    {
        Write(_directory.File("ward=a%2Fb/part-10.parquet"), [Of("y", ["yes"]), Of("x", [20]), Of("__index_level_0__", [7])]);
        Write(_directory.File("ward=a%2Fb/part-2.parquet"), [Of("x", [10]), Of("y", ["no"])]);
        Write(_directory.File("ward=a%2Fb/part-3.parquet"), [Of<int>("x", []), Of<string>("y", [])]);
        Write(_directory.File("ward=ab/000000_0"), [Of("x", [40]), Of("y", ["no"])]);
        Write(_directory.File("ward=b/part-0.parquet"), [Of("x", [80]), Of("y", ["no"])]);
        Write(_directory.File("_temporary/0/part-0.parquet"), [Of("other", [1])]);
        Array.ForEach(["_SUCCESS", "_metadata", ".part-2.parquet.crc", "README.md"], name => _directory.Write(name, "text"));
        Table table = Table.Open(_directory.Path, new TableOptions());

        Assert.Equal(["x", "y", "ward"], table.Profile.Columns.Select(column => column.Name));
        Assert.Equal(["10,no,a/b", "20,yes,a/b", "40,no,ab", "80,no,b"], Texts(table).Select(row => string.Join(',', row)));
        Assert.Contains("files that are not Parquet are skipped: \"README.md\"", table.Profile.Notes);
    }

    [Fact]
    public void The_null_partition_of_Hive_is_a_missing_value()
    {
        Write(_directory.File("ward=__HIVE_DEFAULT_PARTITION__/0.parquet"), [Of("x", [1, 5])]);
        Write(_directory.File("ward=icu/0.parquet"), [Of("x", [3])]);

        Assert.Equal(2, Table.Open(_directory.Path, new TableOptions()).Profile.Find("ward")!.Missing);
    }

    [Fact]
    public void A_folder_is_refused_with_the_part_that_differs_or_is_damaged()
    {
        string Refusal() => Assert.Throws<MalformedInputException>(() => Table.Open(_directory.Path, new TableOptions())).Message;
        Assert.Contains("the folder contains no Parquet files", Refusal());

        Write(_directory.File("0.parquet"), [Of("x", [1]), Of("y", ["no"])]);
        string second = Write(_directory.File("1.parquet"), [Of("z", [1]), Of("y", ["no"])]);
        Assert.Contains("the part 1.parquet has different columns from 0.parquet: it lacks \"x\" and adds \"z\"", Refusal());

        File.WriteAllBytes(second, File.ReadAllBytes(second)[..^9]);
        Assert.Contains("the part 1.parquet is damaged", Refusal());

        Directory.CreateDirectory(_directory.File("_delta_log"));
        Assert.Contains("Delta Lake", Refusal());
    }

    [Fact]
    public void A_page_whose_checksum_fails_is_refused()
    {
        string path = Write(_directory.File("a.parquet"), [Of("x", Enumerable.Range(0, 500).Select(row => Math.Sqrt(row)))]);
        byte[] bytes = File.ReadAllBytes(path);
        bytes[100] ^= 1;
        File.WriteAllBytes(path, bytes);

        Assert.Contains("is damaged", Assert.Throws<MalformedInputException>(() => Table.Open(path, new TableOptions())).Message);
    }

    private static string[][] Texts(Table table) => [.. table.EachRow().Select(row => row.Texts())];
}
