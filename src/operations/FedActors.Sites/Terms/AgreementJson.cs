namespace FedActors.Sites.Terms;

/// <summary>Source-generated JSON for the messages with which seed nodes and nodes agree on a run and its tables.</summary>
[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true,
    Converters = [typeof(Kebab<ColumnKind>), typeof(RunStageConverter), typeof(Kebab<ModelKind>), typeof(Kebab<Activation>), typeof(Kebab<Normalisation>), typeof(Kebab<Loss>),
        typeof(Kebab<ReceiptDemand>), typeof(Kebab<PrivacyUnit>), typeof(Kebab<PrivacyMechanism>), typeof(Kebab<ExampleMechanism>), typeof(Kebab<SiteMetrics>),
        typeof(Kebab<Acceptance>), typeof(Kebab<DeclineCause>), typeof(Kebab<RunOutcome>), typeof(Kebab<ModelStage>)])]
[JsonSerializable(typeof(InputShape))]
[JsonSerializable(typeof(SiteTable))]
[JsonSerializable(typeof(ColumnTable))]
[JsonSerializable(typeof(SiteDecision))]
[JsonSerializable(typeof(JudgedModel))]
[JsonSerializable(typeof(WordOffer))]
[JsonSerializable(typeof(GrowthVerdict[]))]
[JsonSerializable(typeof(RunBrief))]
[JsonSerializable(typeof(FederationStatistics))]
[JsonSerializable(typeof(RunColumns))]
[JsonSerializable(typeof(SiteRequest))]
[JsonSerializable(typeof(StudyPlan))]
[JsonSerializable(typeof(SignedRequest))]
[JsonSerializable(typeof(SignedStatement))]
[JsonSerializable(typeof(StatementUpload))]
[JsonSerializable(typeof(StatementReceipt))]
[JsonSerializable(typeof(ModelRecord))]
[JsonSerializable(typeof(ComparisonTerms))]
internal sealed partial class AgreementJson : JsonSerializerContext;
